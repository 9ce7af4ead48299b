package dev.stator.router.consumertable;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import java.util.function.Consumer;

/** Runs requests on the local router, with the key of the server itself. */
public interface RequestPort {
    /**
     * Runs a request. Exactly one of the callbacks is called, later and on the caller's owner
     * thread.
     */
    void run(
            String accountId,
            ApiRequest request,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed);
}
