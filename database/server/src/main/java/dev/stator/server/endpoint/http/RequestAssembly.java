package dev.stator.server.endpoint.http;

import dev.stator.router.routing.Overload;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.network.inbound.HttpHead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a connection's current request from its parts, within the memory budget. Owned by the
 * event loop of its connection.
 */
final class RequestAssembly {
    private static final int BODY_BYTES_INITIAL_MAX = 64 * 1024;

    private final int bodyBytesMax;
    private final RequestSender sender;
    private BufferBudget.AccountShare budget;
    private final ByteBufAllocator allocator;
    private @Nullable HttpHead head;
    private ByteBuf body = Unpooled.EMPTY_BUFFER;
    private long budgetedBytes;
    private long receivedBytes;
    private @Nullable Overload refusal;
    private BodyExcerpt dropped = BodyExcerpt.NONE;

    RequestAssembly(int bodyBytesMax, RequestSender sender, ByteBufAllocator allocator) {
        this.bodyBytesMax = bodyBytesMax;
        this.sender = sender;
        this.budget = sender.memory();
        this.allocator = allocator;
    }

    /** The request whose body is being read; null between requests. */
    @Nullable HttpHead head() {
        return head;
    }

    /** Begins a request. Returns a status if it must be refused. */
    Optional<HttpResponseStatus> begin(HttpHead request) {
        head = request;
        sender.begin(request);
        budget = sender.memory();

        if (request.contentLength() > bodyBytesMax) {
            return Optional.of(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
        }
        boolean expects = request.headers().contains(HttpHeaderNames.EXPECT);
        return expects && !request.expectsContinue()
                ? Optional.of(HttpResponseStatus.EXPECTATION_FAILED)
                : Optional.empty();
    }

    /**
     * Adds part of the body. Returns a status if the request must be refused.
     *
     * @param othersWait whether complete requests wait, which need memory to begin
     */
    Optional<HttpResponseStatus> append(ByteBuf part, boolean othersWait) {
        HttpHead request = head;
        int bytes = part.readableBytes();
        if (request == null || bytes == 0) {
            return Optional.empty();
        }
        receivedBytes += bytes;
        if (receivedBytes > bodyBytesMax) {
            return Optional.of(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
        }
        if (refusal == null
                && ((othersWait && budget.starvesParsing(receivedBytes))
                        || !budget.tryReserve(budgetedBytes, bytes))) {
            drop(Overload.MEMORY);
        }
        if (refusal != null) {
            dropped = dropped.followedBy(part);
            return Optional.empty();
        }
        budgetedBytes += bytes;
        if (body.capacity() == 0) {
            long announced = Math.min(request.contentLength(), BODY_BYTES_INITIAL_MAX);
            body = allocator.heapBuffer(Math.max(bytes, (int) announced));
        }
        body.writeBytes(part);
        return Optional.empty();
    }

    /**
     * Frees the body, and discards its remaining parts. The request is still read to its end: a
     * client that is disconnected while it sends cannot know that nothing was done.
     */
    void drop(Overload cause) {
        refusal = cause;
        dropped = excerpt();
        freeBody();
    }

    /** Returns why the body was dropped, or null if it is kept. */
    @Nullable Overload refusal() {
        return refusal;
    }

    /** Returns the body without copying it. It is valid until {@link #clear}. */
    RequestBody body() {
        return new RequestBody(
                body.array(), body.arrayOffset() + body.readerIndex(), body.readableBytes());
    }

    /** Returns the ends of the body, also of one that was dropped. */
    BodyExcerpt excerpt() {
        return dropped.followedBy(body);
    }

    int tableHash() {
        return excerpt().tables().findFirst().orElse("").hashCode();
    }

    /** Forgets the request and frees its body. */
    void clear() {
        head = null;
        refusal = null;
        dropped = BodyExcerpt.NONE;
        receivedBytes = 0;
        freeBody();
    }

    private void freeBody() {
        body.release();
        body = Unpooled.EMPTY_BUFFER;
        budget.release(budgetedBytes);
        budgetedBytes = 0;
    }
}
