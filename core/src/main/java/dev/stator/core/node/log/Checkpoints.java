package dev.stator.core.node.log;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The checkpoints that the WAL has asked a shard's replicas for, so that it can let its oldest
 * segment go, and when they are written.
 *
 * <p>A checkpoint holds the replica's whole log, which is longest right before stores are flushed
 * and shortest after: 4 MiB and 0.3 MiB for a busy group, which hold up all other records for 40 to
 * 80 ms and for less than one. So a long log waits until it was cut. What is written is bounded in
 * time, as logs that no flush cuts, since a member lags, stay long.
 */
public final class Checkpoints {
    /** What is written in a tick; where it was more, the ticks that follow make up for it. */
    static final long BYTES_A_TICK = 512 << 10;

    /** As a rule longer than from one flush to the next. */
    static final long POSTPONED_NANOS_MAX = 35_000_000_000L;

    /**
     * The first one may have begun long before it was asked for, and other members flush a little
     * later; what the second one has not cut stays.
     */
    private static final int FLUSHES_AWAITED = 2;

    private static final int SHORT_PART = 64;

    private final long shortBytes;
    private final SequencedMap<Subject, Wanted> wanted = new LinkedHashMap<>();
    private long bytesLeft;
    private long flushes;

    /** A replica. */
    public interface Subject {
        boolean stopped();

        long logSizeBytes();

        /** Writes a checkpoint; false where the log is too long for one. */
        boolean checkpoint();
    }

    private static final class Wanted {
        private final long sinceNanos;
        private final long sinceFlush;
        private long longestBytes;

        Wanted(long sinceNanos, long sinceFlush) {
            this.sinceNanos = sinceNanos;
            this.sinceFlush = sinceFlush;
        }
    }

    /**
     * @param retainedBytes that a log may have, see {@link dev.stator.replication.Limits}
     */
    public Checkpoints(long retainedBytes) {
        this.shortBytes = retainedBytes / SHORT_PART;
    }

    /**
     * The WAL wants a replica's checkpoint, which is written in one of the next ticks. It asks
     * again while it lacks it.
     */
    public void want(Subject replica, long nowNanos) {
        wanted.computeIfAbsent(replica, _ -> new Wanted(nowNanos, flushes));
    }

    /** Whether none is wanted. */
    public boolean isEmpty() {
        return wanted.isEmpty();
    }

    /** The node's store was flushed. */
    public void onFlushed() {
        flushes++;
    }

    public void onTick(long nowNanos) {
        bytesLeft = Math.min(bytesLeft + BYTES_A_TICK, BYTES_A_TICK);
        var each = wanted.entrySet().iterator();
        while (each.hasNext()) {
            var next = each.next();
            Subject replica = next.getKey();
            long bytes = replica.logSizeBytes();
            boolean due = replica.stopped() || isDue(next.getValue(), bytes, nowNanos);
            if (due && bytesLeft > 0 && replica.checkpoint()) {
                bytesLeft -= bytes;
                each.remove();
            }
        }
    }

    private boolean isDue(Wanted checkpoint, long logBytes, long nowNanos) {
        checkpoint.longestBytes = Math.max(checkpoint.longestBytes, logBytes);
        return logBytes <= shortBytes
                || logBytes <= checkpoint.longestBytes / 2
                || flushes - checkpoint.sinceFlush >= FLUSHES_AWAITED
                || nowNanos - checkpoint.sinceNanos >= POSTPONED_NANOS_MAX;
    }

    /** A replica is here no more. */
    public void forget(Subject replica) {
        wanted.remove(replica);
    }
}
