package dev.stator.storagenode.shard.snapshot;

import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.context.ShardContext;

/**
 * Limits the rate at which a shard sends and takes the rows of all its snapshots. An idle shard has
 * no limit. A busy shard keeps to a fixed rate, so that clients come first, and it also sends no
 * faster than its {@link SendingRate}. An idle shard keeps to the fixed rate too while one of its
 * senders is busy; otherwise it would take that rate from each of them.
 */
public final class SnapshotPacer {
    static final long BYTES_PER_SECOND = 8L << 20;

    /** A shard is busy at this many requests and committed entries a second. */
    static final int BUSY_EVENTS = 50;

    static final int PACED_PART = 4;

    private static final long SECOND_NANOS = 1_000_000_000L;

    private final SendingRate sending;
    private long countedFromNanos;
    private int events;
    private long busyUntilNanos;
    private long senderBusyUntilNanos;
    private long nextAtNanos;
    private long nextSentAtNanos;

    SnapshotPacer(long nowNanos) {
        countedFromNanos = nowNanos;
        busyUntilNanos = nowNanos;
        senderBusyUntilNanos = nowNanos;
        nextAtNanos = nowNanos;
        nextSentAtNanos = nowNanos;
        sending = new SendingRate(nowNanos);
    }

    public void onProposed(GroupId group, long lsn, long nowNanos) {
        sending.onProposed(group, lsn, nowNanos);
    }

    public void onCommitted(GroupId group, long lsn, long nowNanos) {
        onTraffic(nowNanos);
        sending.onCommitted(group, lsn, nowNanos);
    }

    /** Counts a request or a committed entry. */
    public void onTraffic(long nowNanos) {
        if (nowNanos - countedFromNanos >= SECOND_NANOS) {
            countedFromNanos = nowNanos;
            events = 0;
        }
        if (++events == BUSY_EVENTS) {
            busyUntilNanos = countedFromNanos + 2 * SECOND_NANOS;
        }
    }

    void onBusySender(long nowNanos) {
        senderBusyUntilNanos = nowNanos + 2 * SECOND_NANOS;
    }

    boolean allows(long nowNanos) {
        return !isPaced(nowNanos) || nowNanos - nextAtNanos >= 0;
    }

    void spend(long bytes, long nowNanos) {
        if (isPaced(nowNanos)) {
            nextAtNanos = after(nextAtNanos, bytes * SECOND_NANOS / BYTES_PER_SECOND, nowNanos);
        }
    }

    boolean allowsSending(long nowNanos) {
        return allows(nowNanos) && (!isBusy(nowNanos) || nowNanos - nextSentAtNanos >= 0);
    }

    void spendOnSending(long bytes, long nowNanos) {
        spend(bytes, nowNanos);
        if (isBusy(nowNanos)) {
            sending.onRowsSent(nowNanos);
            long pauseNanos = bytes * SECOND_NANOS / sending.bytesPerSecond(nowNanos);
            nextSentAtNanos = after(nextSentAtNanos, pauseNanos, nowNanos);
        }
    }

    private static long after(long dueNanos, long pauseNanos, long nowNanos) {
        // A late tick must not lengthen the pause.
        long earliest = nowNanos - ShardContext.TICK_NANOS;
        return (dueNanos - earliest > 0 ? dueNanos : earliest) + pauseNanos;
    }

    /**
     * Returns how many bytes to read for the next chunk. A paced chunk is smaller than one tick's
     * budget, because each thread that handles it delays requests meanwhile.
     */
    int rowBytes(int chunkBytes, long nowNanos) {
        return isPaced(nowNanos) ? Math.ceilDiv(chunkBytes, PACED_PART) : chunkBytes;
    }

    private boolean isPaced(long nowNanos) {
        return isBusy(nowNanos) || senderBusyUntilNanos - nowNanos > 0;
    }

    /** Returns whether this shard is busy with its own clients. */
    boolean isBusy(long nowNanos) {
        return busyUntilNanos - nowNanos > 0;
    }
}
