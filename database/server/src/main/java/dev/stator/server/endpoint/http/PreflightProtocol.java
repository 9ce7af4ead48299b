package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;

import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.network.inbound.Headers;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Answers a CORS preflight, in which a browser asks whether a page of another origin may call. */
record PreflightProtocol(ResponseFormat format) implements ClientProtocol {
    private static final byte[] ALLOW_HEADERS = ascii("access-control-allow-headers: ");
    private static final byte[] ALLOW_METHODS = ascii("access-control-allow-methods: ");
    private static final byte[] MAX_AGE = ascii("access-control-max-age: ");
    private static final byte[] PREFLIGHT_SECONDS = ascii("172800");

    @Override
    public boolean accepts(RequestHead head) {
        return head.origin() != null && head.method().equals(HttpMethod.OPTIONS);
    }

    @Override
    public void handle(Exchange exchange, RequestBody body) {
        exchange.respond(preflight(exchange.head()));
    }

    private static Response preflight(RequestHead head) {
        if (head.allowedOrigin() == null) {
            return HttpResponses.forbidden(
                    head, "The setting 'allowedOrigins' does not list this origin");
        }
        Response response =
                HttpResponses.response(
                        HttpResponseStatus.OK, head, HttpResponses.text(new byte[0]));
        Headers headers = head.headers();
        String names = headers.get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS);
        if (names != null) {
            response.with(ALLOW_HEADERS, ascii(names));
        }
        String method = headers.get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD);
        if (method != null) {
            response.with(ALLOW_METHODS, ascii(method));
        }
        return response.with(MAX_AGE, PREFLIGHT_SECONDS);
    }
}
