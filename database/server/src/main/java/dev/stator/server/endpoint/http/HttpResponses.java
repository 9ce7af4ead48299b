package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;

import dev.stator.model.error.ApiError;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.ThreadLocalRandom;

/** Creates the responses and the headers that several protocols share. Any thread may call. */
final class HttpResponses {
    static final ApiError INTERNAL_ERROR =
            new ApiError.InternalServerError("Internal server error");

    static final byte[] CONTENT_TYPE = ascii("content-type: ");

    private static final byte[] ALLOW_ORIGIN = ascii("access-control-allow-origin: ");
    private static final byte[] VARY = ascii("vary: ");
    private static final byte[] ORIGIN = ascii("Origin");
    static final byte[] EXPOSE_HEADERS = ascii("access-control-expose-headers: ");
    private static final byte[] EXPOSED =
            ascii("x-amzn-RequestId,x-amzn-ErrorType,x-amzn-ErrorMessage,Date");
    private static final byte[] RETRY_AFTER_MILLIS = ascii("x-amz-retry-after: ");
    private static final byte[] RETRY_AFTER_SECONDS = ascii("retry-after: ");
    private static final byte[] ONE = ascii("1");
    private static final int RETRY_MILLIS_MIN = 500;
    private static final int RETRY_MILLIS_MAX = 1_500;
    private static final byte[] UNKNOWN_OPERATION = ascii("<UnknownOperationException/>\n");
    private static final byte[] NO_BODY = {};

    private HttpResponses() {}

    /** Returns the response to a method or content type that the API does not have. */
    static Response unknown(RequestHead head) {
        return response(HttpResponseStatus.NOT_FOUND, head, text(UNKNOWN_OPERATION)).withChecksum();
    }

    static Response forbidden(RequestHead head, String reason) {
        return plain(HttpResponseStatus.FORBIDDEN, head, reason);
    }

    static Response plain(HttpResponseStatus status, RequestHead head, String line) {
        return new Response(status, head.requestId(), text(ascii(line + "\n")))
                .with(CONTENT_TYPE, ascii("text/plain"));
    }

    /** Returns a response without a body, for input that is not a request of the API. */
    static Response bare(HttpResponseStatus status, RequestHead head) {
        return withRetryAfter(status, new Response(status, head.requestId(), text(NO_BODY)));
    }

    /**
     * Adds a retry delay to a 503, which means that the server is overloaded or cannot reach the
     * cluster. Without it, clients wait only 25 ms.
     *
     * <p>Current SDKs read the header in milliseconds, older ones that in seconds. SDKs add no
     * jitter to it, so the milliseconds are random, or all clients would retry at once.
     */
    static Response withRetryAfter(HttpResponseStatus status, Response response) {
        if (!status.equals(HttpResponseStatus.SERVICE_UNAVAILABLE)) {
            return response;
        }
        int millis = ThreadLocalRandom.current().nextInt(RETRY_MILLIS_MIN, RETRY_MILLIS_MAX);
        return response.with(RETRY_AFTER_MILLIS, ascii(Integer.toString(millis)))
                .with(RETRY_AFTER_SECONDS, ONE);
    }

    /** Returns a response that pages of an allowed origin may read. */
    static Response response(HttpResponseStatus status, RequestHead head, ByteBuf body) {
        Response response = new Response(status, head.requestId(), body);
        String allowed = head.allowedOrigin();
        return allowed == null
                ? response
                : response.with(ALLOW_ORIGIN, ascii(allowed))
                        .with(VARY, ORIGIN)
                        .with(EXPOSE_HEADERS, EXPOSED);
    }

    static ByteBuf text(byte[] text) {
        return bodyBuffer(text.length, ByteBufAllocator.DEFAULT).writeBytes(text);
    }

    /** Returns an empty buffer for a body, with free space for the head before it. */
    static ByteBuf bodyBuffer(int bodyBytes, ByteBufAllocator allocator) {
        int headBytes = ResponseHead.RESERVED_BYTES;
        return allocator.buffer(headBytes + bodyBytes).setIndex(headBytes, headBytes);
    }
}
