package dev.stator.storagenode.shard.log;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Schedules the checkpoints that the WAL needs from a shard's replicas before it can delete its
 * oldest segment.
 *
 * <p>A checkpoint holds a replica's whole log. That log is longest just before the stores are
 * flushed and shortest just after: 4 MiB and 0.3 MiB for a busy group, which delay all other
 * records by 40 to 80 ms and by less than 1 ms. So a long log waits until it has been truncated.
 * The bytes per tick are bounded too, because the log of a group with a lagging member stays long.
 */
public final class Checkpoints {
    /** The bytes written per tick. The following ticks make up for an excess. */
    static final long BYTES_PER_TICK = 512 << 10;

    /**
     * The most checkpoints per tick. The logs of idle groups have no bytes that would bound them.
     */
    static final int WRITTEN_MAX = 256;

    /** The longest wait for a truncation. It usually exceeds the time between two flushes. */
    static final long POSTPONED_NANOS_MAX = 35_000_000_000L;

    /**
     * The flushes that a checkpoint waits for. The first may have begun long before the request,
     * and other members flush a little later. A log that the second has not truncated stays long.
     */
    private static final int FLUSHES_AWAITED = 2;

    private static final int SHORT_PART = 64;

    private final long shortBytes;
    private final SequencedMap<Checkpointable, PendingCheckpoint> pending = new LinkedHashMap<>();
    private long bytesLeft;
    private long flushes;

    /** A replica, as its checkpoints see it. */
    public interface Checkpointable {
        boolean stopped();

        long logSizeBytes();

        /** Writes a checkpoint. Returns false if the log is too long for one. */
        boolean checkpoint();
    }

    private static final class PendingCheckpoint {
        private final long sinceNanos;
        private final long sinceFlush;
        private long longestBytes;

        PendingCheckpoint(long sinceNanos, long sinceFlush) {
            this.sinceNanos = sinceNanos;
            this.sinceFlush = sinceFlush;
        }
    }

    /**
     * @param retainedBytes the size that a log may have; see {@link dev.stator.replication.Limits}
     */
    public Checkpoints(long retainedBytes) {
        this.shortBytes = retainedBytes / SHORT_PART;
    }

    /**
     * Schedules a replica's checkpoint for one of the next ticks. The WAL repeats its request until
     * it has the checkpoint.
     */
    public void request(Checkpointable replica, long nowNanos) {
        pending.computeIfAbsent(replica, _ -> new PendingCheckpoint(nowNanos, flushes));
    }

    /** Returns whether no checkpoint is pending. */
    public boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Counts a flush of the node's store. */
    public void onFlushed() {
        flushes++;
    }

    public void onTick(long nowNanos) {
        bytesLeft = Math.min(bytesLeft + BYTES_PER_TICK, BYTES_PER_TICK);
        var each = pending.entrySet().iterator();
        int written = 0;
        while (each.hasNext() && written < WRITTEN_MAX) {
            var next = each.next();
            Checkpointable replica = next.getKey();
            long bytes = replica.logSizeBytes();
            boolean due = replica.stopped() || isDue(next.getValue(), bytes, nowNanos);
            if (due && bytesLeft > 0 && replica.checkpoint()) {
                bytesLeft -= bytes;
                each.remove();
                written++;
            }
        }
    }

    private boolean isDue(PendingCheckpoint checkpoint, long logBytes, long nowNanos) {
        checkpoint.longestBytes = Math.max(checkpoint.longestBytes, logBytes);
        return logBytes <= shortBytes
                || logBytes <= checkpoint.longestBytes / 2
                || flushes - checkpoint.sinceFlush >= FLUSHES_AWAITED
                || nowNanos - checkpoint.sinceNanos >= POSTPONED_NANOS_MAX;
    }

    /** Cancels the checkpoint of a dropped replica. */
    public void cancel(Checkpointable replica) {
        pending.remove(replica);
    }
}
