package dev.stator.consumers.streams;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import java.util.function.Consumer;

/** A stream, and the way to it. Each outcome comes once, later and by the caller's owner thread. */
public interface StreamSource {
    String streamArn();

    void run(ApiRequest request, Consumer<ApiResponse> answered, Consumer<ApiError> failed);

    long wallMillis();

    void after(long delayNanos, Runnable task);
}
