package dev.stator.server.network.rpc;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes of the messages that wait for all other nodes together. For any thread.
 *
 * <p>One node has half of them at most. A node for which little waits gets its message whatever
 * waits for others: nodes that take nothing must not silence the rest, and the longest message has
 * to pass.
 */
final class SendBudget {
    /** More for one node would only make its messages late. */
    static final long BYTES_PER_NODE_MAX = 32 << 20;

    private static final long SHORT_QUEUE_BYTES = 256 << 10;

    private final long bytesMax;
    private final long bytesPerNode;
    private final AtomicLong usedBytes = new AtomicLong();

    SendBudget(long bytesMax) {
        this.bytesMax = bytesMax;
        this.bytesPerNode = Math.min(bytesMax / 2, BYTES_PER_NODE_MAX);
    }

    /**
     * Takes the bytes of a message if they are there.
     *
     * @param waitingBytes for the same node
     */
    boolean tryAcquire(int bytes, long waitingBytes) {
        long used = usedBytes.addAndGet(bytes);
        if (waitingBytes < SHORT_QUEUE_BYTES
                || (used <= bytesMax && waitingBytes + bytes <= bytesPerNode)) {
            return true;
        }
        release(bytes);
        return false;
    }

    void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }
}
