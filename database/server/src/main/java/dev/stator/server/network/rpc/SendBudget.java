package dev.stator.server.network.rpc;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the bytes of the messages that are queued for all other nodes together. Any thread may use
 * it.
 *
 * <p>One node gets at most half of the budget. A message for a node with a short queue is always
 * accepted: stalled nodes must not block the others, and the longest message must be able to pass.
 */
final class SendBudget {
    /** A longer queue for one node would only delay its messages. */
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
     * Reserves the bytes of a message, and returns false if the budget lacks them.
     *
     * @param waitingBytes the bytes already queued for the same node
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
