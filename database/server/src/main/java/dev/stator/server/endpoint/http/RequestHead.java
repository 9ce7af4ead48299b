package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.routing.Caller;
import dev.stator.server.network.inbound.Headers;
import dev.stator.server.network.inbound.HttpHead;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * What identifies one request and shapes its response: its ID, its request line and headers, and
 * the operation that it names. The event loop changes it only before the request is dispatched;
 * from then on, any thread may read it.
 */
final class RequestHead {
    private static final AsciiString AMZ_TARGET = AsciiString.cached("x-amz-target");

    private final HttpHead request;
    private final ClientAddress client;
    private final RequestTarget target;
    private final @Nullable String amzTarget;
    private final RequestId requestId = new RequestId();
    private final @Nullable String acceptEncoding;
    private final byte[] contentType;
    private final @Nullable String origin;
    private @Nullable String allowedOrigin;
    private @Nullable Operation operation;

    RequestHead(
            HttpHead request, ClientAddress client, BrowserAccess browsers, boolean acceptsAnyKey) {
        this.request = request;
        this.client = client;
        RequestTarget sent = RequestTarget.of(request);
        target = acceptsAnyKey ? sent.withAccountApart() : sent;
        Headers headers = request.headers();
        amzTarget = headers.get(AMZ_TARGET);
        origin = headers.get(HttpHeaderNames.ORIGIN);
        allowedOrigin = origin == null ? null : browsers.allowed(origin);
        // Only the first of several such headers counts, as in DynamoDB.
        acceptEncoding = headers.get(HttpHeaderNames.ACCEPT_ENCODING);
        contentType = ContentTypes.ofResponse(headers.get(HttpHeaderNames.CONTENT_TYPE));
    }

    HttpHead request() {
        return request;
    }

    HttpMethod method() {
        return request.method();
    }

    boolean isPost() {
        return method().equals(HttpMethod.POST);
    }

    boolean isGetOrHead() {
        return method().equals(HttpMethod.GET) || method().equals(HttpMethod.HEAD);
    }

    boolean isHttp10() {
        return request.isHttp10();
    }

    RequestTarget target() {
        return target;
    }

    Headers headers() {
        return request.headers();
    }

    @Nullable String amzTarget() {
        return amzTarget;
    }

    Caller.Connection source() {
        return client.of(headers());
    }

    RequestId requestId() {
        return requestId;
    }

    /** Sets the operation for which the request counts, even if it is later refused. */
    void setOperation(Operation requested) {
        operation = requested;
    }

    @Nullable Operation operation() {
        return operation;
    }

    @Nullable String origin() {
        return origin;
    }

    @Nullable String allowedOrigin() {
        return allowedOrigin;
    }

    /** Keeps browsers from showing the response to a page of another origin. */
    void closeToOtherOrigins() {
        allowedOrigin = null;
    }

    @Nullable String acceptEncoding() {
        return acceptEncoding;
    }

    /**
     * Returns the content type of the response: that of the request, if it is one of the two JSON
     * types.
     */
    byte[] contentType() {
        return contentType;
    }
}
