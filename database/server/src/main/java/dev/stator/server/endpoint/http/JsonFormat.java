package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.ErrorReason;
import dev.stator.model.error.ApiError;
import dev.stator.router.routing.ErrorReasons;
import dev.stator.server.endpoint.json.ApiJson;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Optional;

/** Writes answers and errors as DynamoDB does: JSON with a checksum, compressed if it is large. */
final class JsonFormat implements ResponseFormat {
    private static final byte[] CONTENT_ENCODING = ascii("content-encoding: ");

    /** The initial size of a body's buffer, which holds a typical item. */
    private static final int INITIAL_BYTES = 1536;

    /** Smaller bodies are not compressed, as in DynamoDB. */
    private static final int COMPRESSED_FROM_BYTES = 4096;

    private final ApiJson json;

    JsonFormat(ApiJson json) {
        this.json = json;
    }

    @Override
    public Response success(RequestHead head, ApiResponse answer, ByteBufAllocator allocator) {
        return success(head, answer, allocator, HttpResponseStatus.OK);
    }

    Response success(
            RequestHead head,
            ApiResponse answer,
            ByteBufAllocator allocator,
            HttpResponseStatus status) {
        ByteBuf body = HttpResponses.bodyBuffer(INITIAL_BYTES, allocator);
        if (LargeBodies.isLarge(answer)) {
            // A composite buffer grows in chunks. One that grows by copying needs twice its size
            // meanwhile.
            int headBytes = body.writerIndex();
            body =
                    allocator
                            .compositeBuffer(Integer.MAX_VALUE)
                            .addComponent(body.setIndex(0, body.capacity()))
                            .setIndex(headBytes, headBytes);
        }
        try {
            json.write(answer, new ByteBufOutputStream(body));
            return json(status, head, body);
        } catch (RuntimeException bug) {
            body.release();
            throw bug;
        }
    }

    @Override
    public Response error(RequestHead head, ApiError error, ByteBufAllocator allocator) {
        return error(head, error, allocator, mappingOf(error));
    }

    Response error(
            RequestHead head, ApiError error, ByteBufAllocator allocator, ErrorMapping mapping) {
        Operation operation = head.operation();
        Optional<ErrorReason> reason =
                operation != null && operation.isForOperators()
                        ? Optional.of(ErrorReasons.of(error))
                        : Optional.empty();
        ByteBuf body = HttpResponses.bodyBuffer(INITIAL_BYTES, allocator);
        try {
            json.writeError(
                    error,
                    mapping.type(),
                    mapping.messageMember(),
                    reason,
                    new ByteBufOutputStream(body));
            return HttpResponses.withRetryAfter(
                    mapping.status(), json(mapping.status(), head, body));
        } catch (RuntimeException bug) {
            body.release();
            throw bug;
        }
    }

    private static Response json(HttpResponseStatus status, RequestHead head, ByteBuf body) {
        Optional<ContentCoding> coding =
                body.readableBytes() > COMPRESSED_FROM_BYTES
                        ? ContentCoding.accepted(head.acceptEncoding())
                        : Optional.empty();
        Response response =
                HttpResponses.response(
                        status, head, coding.isPresent() ? compressed(body, coding.get()) : body);
        response.with(HttpResponses.CONTENT_TYPE, head.contentType()).withChecksum();
        coding.ifPresent(chosen -> response.with(CONTENT_ENCODING, ascii(chosen.token())));
        return response;
    }

    /** Returns the compressed body, and releases the plain one. */
    private static ByteBuf compressed(ByteBuf plain, ContentCoding coding) {
        ByteBuf compressed = HttpResponses.bodyBuffer(plain.readableBytes() / 2, plain.alloc());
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
}
