package dev.stator.consumers.streams;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import java.util.function.Consumer;

/**
 * The port through which one stream is read. Each callback runs once, later, on the caller's owner
 * thread.
 */
public interface StreamSource {
    String streamArn();

    void run(ApiRequest request, Consumer<ApiResponse> answered, Consumer<ApiError> failed);

    long wallMillis();

    void after(long delayNanos, Runnable task);
}
