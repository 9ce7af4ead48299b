package dev.stator.server.seed;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;

/** Runs operations of the API within the process, and waits for them. */
public interface LocalCalls {
    /**
     * @throws dev.stator.model.error.ApiException if it fails
     */
    ApiResponse call(ApiRequest request) throws InterruptedException;
}
