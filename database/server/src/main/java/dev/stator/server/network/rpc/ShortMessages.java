package dev.stator.server.network.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntConsumer;

/**
 * A queue of messages that fit one frame each, held as their frames. They usually lie in one buffer
 * that is reused, so sending allocates nothing. A message that does not fit there gets a buffer of
 * its own size. Any thread may use it.
 */
final class ShortMessages {
    static final int REUSED_BYTES = 64 << 10;

    private final ByteBuf reused = buffer(REUSED_BYTES);
    private final Deque<ByteBuf> buffers = new ArrayDeque<>();

    /** How many messages the reused buffer holds. It is in the queue unless this is 0. */
    private int reusedCount;

    private static ByteBuf buffer(int bytes) {
        return Unpooled.wrappedBuffer(new byte[bytes]).clear();
    }

    /** Queues a copy of the first bytes of an array. */
    synchronized void add(byte[] content, int length) {
        int frameBytes = RpcFrames.HEADER_BYTES + length;
        if (reusedCount == 0 && frameBytes <= REUSED_BYTES) {
            buffers.add(reused);
        } else if (buffers.isEmpty() || !buffers.getLast().isWritable(frameBytes)) {
            buffers.add(buffer(frameBytes));
        }
        ByteBuf last = buffers.getLast();
        RpcFrames.append(last, RpcFrames.WHOLE, content, 0, length);
        reusedCount += isReused(last) ? 1 : 0;
    }

    /**
     * Moves frames into a batch until it has at least {@code batchBytes}.
     *
     * @param release receives the size of the removed messages
     * @return the number of messages moved
     */
    synchronized int moveTo(ByteBuf batch, int batchBytes, IntConsumer release) {
        int moved = 0;
        while (!buffers.isEmpty() && batch.readableBytes() < batchBytes) {
            ByteBuf first = buffers.getFirst();
            batch.writeBytes(first, 0, first.writerIndex());
            moved += removeFirst(release);
        }
        return moved;
    }

    /** Drops all messages, and returns how many there were. */
    synchronized int clear(IntConsumer release) {
        int dropped = 0;
        while (!buffers.isEmpty()) {
            dropped += removeFirst(release);
        }
        return dropped;
    }

    private int removeFirst(IntConsumer release) {
        ByteBuf first = buffers.removeFirst();
        int count = isReused(first) ? reusedCount : 1;
        release.accept(first.writerIndex() - count * RpcFrames.HEADER_BYTES);
        if (isReused(first)) {
            reused.clear();
            reusedCount = 0;
        }
        return count;
    }

    @SuppressWarnings("ReferenceEquality") // Buffers are equal by their content.
    private boolean isReused(ByteBuf buffer) {
        return buffer == reused;
    }
}
