package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.ErrorReason;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.router.operations.globaltables.PeerResponse;
import dev.stator.router.routing.ErrorReasons;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.server.security.sts.StsXml;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Makes responses. Used by event loops and by {@link LargeBodies}. */
final class HttpResponses {
    static final ApiError INTERNAL_ERROR =
            new ApiError.InternalServerError("Internal server error");

    private static final byte[] CONTENT_TYPE = ascii("content-type: ");
    private static final byte[] CONTENT_ENCODING = ascii("content-encoding: ");
    private static final byte[] ALLOW_ORIGIN = ascii("access-control-allow-origin: ");
    private static final byte[] ERROR_TYPE = ascii("x-amzn-ErrorType: ");
    private static final byte[] VARY = ascii("vary: ");
    private static final byte[] ORIGIN = ascii("Origin");
    private static final byte[] EXPOSE_HEADERS = ascii("access-control-expose-headers: ");
    private static final byte[] EXPOSED =
            ascii("x-amzn-RequestId,x-amzn-ErrorType,x-amzn-ErrorMessage,Date");
    private static final byte[] ALLOW_HEADERS = ascii("access-control-allow-headers: ");
    private static final byte[] ALLOW_METHODS = ascii("access-control-allow-methods: ");
    private static final byte[] MAX_AGE = ascii("access-control-max-age: ");
    private static final byte[] PREFLIGHT_SECONDS = ascii("172800");
    private static final byte[] RETRY_AFTER_MILLIS = ascii("x-amz-retry-after: ");
    private static final byte[] RETRY_AFTER_SECONDS = ascii("retry-after: ");
    private static final byte[] ONE = ascii("1");
    private static final int PAUSE_MILLIS_MIN = 500;
    private static final int PAUSE_MILLIS_MAX = 1_500;
    private static final byte[] UNKNOWN_OPERATION = ascii("<UnknownOperationException/>\n");
    private static final byte[] READY = ascii("ready\n");
    private static final byte[] NOT_READY = ascii("not ready\n");
    private static final byte[] NO_BODY = {};

    /** A typical item fits. */
    private static final int INITIAL_BYTES = 1536;

    /** Smaller bodies are not compressed, as the service does not. */
    private static final int COMPRESSED_FROM_BYTES = 4096;

    private final ApiJson json;
    private final byte[] healthText;

    HttpResponses(ApiJson json, String region) {
        this.json = json;
        healthText = ascii("healthy: dynamodb." + region + ".amazonaws.com ");
    }

    Response success(Exchange exchange, ApiResponse answer, ByteBufAllocator allocator) {
        if (exchange.isAboutReadiness()) {
            return response(HttpResponseStatus.OK, exchange, text(READY));
        }
        LinkDoor.Reply link = exchange.linkReply();
        if (link != null) {
            return link.of(
                    exchange.requestId(), LinkCodec.encode(((PeerResponse) answer).answer()));
        }
        ByteBuf body = roomFor(INITIAL_BYTES, allocator);
        if (LargeBodies.isLarge(answer)) {
            // It grows by pieces. A buffer that grows by copying takes twice its size meanwhile.
            int head = body.writerIndex();
            body =
                    allocator
                            .compositeBuffer(Integer.MAX_VALUE)
                            .addComponent(body.setIndex(0, body.capacity()))
                            .setIndex(head, head);
        }
        try {
            json.write(answer, new ByteBufOutputStream(body));
            HttpResponseStatus status =
                    exchange.isOfLambda()
                            ? LambdaRoute.successOf(Objects.requireNonNull(exchange.operation()))
                            : HttpResponseStatus.OK;
            return json(status, exchange, body);
        } catch (RuntimeException bug) {
            body.release();
            throw bug;
        }
    }

    Response error(Exchange exchange, ApiError error, ByteBufAllocator allocator) {
        if (exchange.isAboutReadiness()) {
            return pausing(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    response(HttpResponseStatus.SERVICE_UNAVAILABLE, exchange, text(NOT_READY)));
        }
        LinkDoor.Reply link = exchange.linkReply();
        if (link != null) {
            return link.of(exchange.requestId(), LinkCodec.encode(error));
        }
        ErrorMapping mapping = exchange.mappingOf(error);
        if (exchange.isOfSts()) {
            return xml(
                    mapping.status(),
                    exchange,
                    StsXml.error(
                            mapping.status().code(),
                            mapping.type(),
                            error.message(),
                            exchange.requestId().toString()));
        }

        Operation operation = exchange.operation();
        Optional<ErrorReason> reason =
                operation != null && operation.isForOperators()
                        ? Optional.of(ErrorReasons.of(error))
                        : Optional.empty();
        ByteBuf body = roomFor(INITIAL_BYTES, allocator);
        try {
            json.writeError(
                    error,
                    mapping.type(),
                    mapping.messageMember(),
                    reason,
                    new ByteBufOutputStream(body));
            Response response = pausing(mapping.status(), json(mapping.status(), exchange, body));
            return exchange.isOfLambda()
                    ? response.with(ERROR_TYPE, ascii(mapping.type()))
                    : response;
        } catch (RuntimeException bug) {
            body.release();
            throw bug;
        }
    }

    static Response xml(HttpResponseStatus status, Exchange exchange, byte[] body) {
        return pausing(status, response(status, exchange, text(body)))
                .with(CONTENT_TYPE, ascii("text/xml"));
    }

    /** For methods and content types that the API does not have. */
    static Response unknown(Exchange exchange) {
        return response(HttpResponseStatus.NOT_FOUND, exchange, text(UNKNOWN_OPERATION))
                .withChecksum();
    }

    Response healthy(Exchange exchange) {
        return response(HttpResponseStatus.OK, exchange, text(healthText)).withChecksum();
    }

    /** Answers a browser's question whether it may call. */
    static Response preflight(Exchange exchange, HttpRequest request) {
        if (exchange.allowedOrigin() == null) {
            return forbidden(exchange, "The setting 'allowedOrigins' does not list this origin");
        }
        Response response = response(HttpResponseStatus.OK, exchange, text(NO_BODY));
        HttpHeaders asked = request.headers();
        String names = asked.get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS);
        if (names != null) {
            response.with(ALLOW_HEADERS, ascii(names));
        }
        String method = asked.get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD);
        if (method != null) {
            response.with(ALLOW_METHODS, ascii(method));
        }
        return response.with(MAX_AGE, PREFLIGHT_SECONDS);
    }

    static Response forbidden(Exchange exchange, String reason) {
        return plain(HttpResponseStatus.FORBIDDEN, exchange, reason);
    }

    static Response caughtUp(Exchange exchange, Optional<String> obstacle) {
        return obstacle.map(why ->
                        plain(
                                HttpResponseStatus.SERVICE_UNAVAILABLE,
                                exchange,
                                "not caught up: " + why))
                .orElseGet(() -> plain(HttpResponseStatus.OK, exchange, "caught up"));
    }

    private static Response plain(HttpResponseStatus status, Exchange exchange, String line) {
        return new Response(status, exchange.requestId(), text(ascii(line + "\n")))
                .with(CONTENT_TYPE, ascii("text/plain"));
    }

    /** A bare status, for what is not even a request of the API. */
    static Response bare(HttpResponseStatus status, Exchange exchange) {
        return pausing(status, new Response(status, exchange.requestId(), text(NO_BODY)));
    }

    /**
     * Has clients wait before they ask again a server that is overloaded or has nobody to ask: by
     * themselves they wait 25 ms. Current SDKs know the first header, older ones the second. They
     * take the number as it is, so it differs, or all would come back at once.
     */
    private static Response pausing(HttpResponseStatus status, Response response) {
        if (!status.equals(HttpResponseStatus.SERVICE_UNAVAILABLE)) {
            return response;
        }
        int millis = ThreadLocalRandom.current().nextInt(PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
        return response.with(RETRY_AFTER_MILLIS, ascii(Integer.toString(millis)))
                .with(RETRY_AFTER_SECONDS, ONE);
    }

    private static Response json(HttpResponseStatus status, Exchange exchange, ByteBuf body) {
        Optional<ContentCoding> coding =
                body.readableBytes() > COMPRESSED_FROM_BYTES
                        ? ContentCoding.accepted(exchange.acceptEncoding())
                        : Optional.empty();
        Response response =
                response(
                        status,
                        exchange,
                        coding.isPresent() ? compressed(body, coding.get()) : body);
        response.with(CONTENT_TYPE, exchange.contentType()).withChecksum();
        coding.ifPresent(chosen -> response.with(CONTENT_ENCODING, ascii(chosen.token())));
        return response;
    }

    /** The compressed form of a body, which is released. */
    private static ByteBuf compressed(ByteBuf plain, ContentCoding coding) {
        ByteBuf compressed = roomFor(plain.readableBytes() / 2, plain.alloc());
        try {
            coding.compress(plain, compressed);
            return compressed;
        } catch (RuntimeException bug) {
            compressed.release();
            throw bug;
        } finally {
            plain.release();
        }
    }

    private static Response response(HttpResponseStatus status, Exchange exchange, ByteBuf body) {
        Response response = new Response(status, exchange.requestId(), body);
        String allowed = exchange.allowedOrigin();
        return allowed == null
                ? response
                : response.with(ALLOW_ORIGIN, ascii(allowed))
                        .with(VARY, ORIGIN)
                        .with(EXPOSE_HEADERS, EXPOSED);
    }

    static ByteBuf text(byte[] text) {
        return roomFor(text.length, ByteBufAllocator.DEFAULT).writeBytes(text);
    }

    /** An empty buffer for a body, with room for the head before it. */
    private static ByteBuf roomFor(int bodyBytes, ByteBufAllocator allocator) {
        int head = ResponseHead.ROOM_BYTES;
        return allocator.buffer(head + bodyBytes).setIndex(head, head);
    }
}
