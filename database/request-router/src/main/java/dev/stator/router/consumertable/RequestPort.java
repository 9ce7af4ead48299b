package dev.stator.router.consumertable;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import java.util.function.Consumer;

/** Runs requests on the local router, with the key of the server itself. */
public interface RequestPort {
    /** Calls one of the two exactly once, later and by the caller's owner thread. */
    void run(
            String accountId,
            ApiRequest request,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed);
}
