package dev.stator.server.endpoint.http;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import io.netty.buffer.ByteBufAllocator;

/** Writes answers and errors as the clients of one protocol expect them. Any thread may call. */
interface ResponseFormat {
    Response success(RequestHead head, ApiResponse answer, ByteBufAllocator allocator);

    Response error(RequestHead head, ApiError error, ByteBufAllocator allocator);

    /** Returns the status and the type of an error. The audit log records the same type. */
    default ErrorMapping mappingOf(ApiError error) {
        return ErrorMapping.of(error);
    }
}
