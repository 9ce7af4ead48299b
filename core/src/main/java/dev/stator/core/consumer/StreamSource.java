package dev.stator.core.consumer;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.model.error.ApiError;
import java.util.function.Consumer;

/** A stream, and the way to it. Each outcome comes once, later and by the caller's owner thread. */
public interface StreamSource {
    String streamArn();

    void run(ApiRequest request, Consumer<ApiResponse> answered, Consumer<ApiError> failed);

    long wallMillis();

    void after(long delayNanos, Runnable task);
}
