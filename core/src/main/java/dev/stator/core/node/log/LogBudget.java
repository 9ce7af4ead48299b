package dev.stator.core.node.log;

import dev.stator.replication.KeptLog;
import dev.stator.replication.Limits;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One bound for the logs that a shard's replicas keep in memory. While a member is away, each log
 * grows up to a bound of its own, and thousands of those are more than a node has. So the longest
 * are cut, and the member gets snapshots of their groups.
 *
 * <p>Only a leader cuts; its followers do so once they hear of it.
 *
 * <p>Some logs cannot be cut: where the leader has the only store, and while a member gets a
 * snapshot. Once such logs have half of the bound together, their writers are slowed down: all
 * together add a part of what is left, so the bound is never reached.
 */
public final class LogBudget {
    static final long LOOK_EVERY_NANOS = 200_000_000L;

    /** In which time logs would reach the bound if they went on growing as fast as they may. */
    private static final long FULL_AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** What is not used for so long is lost. */
    private static final long SAVED_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final long bytesMax;

    /** Of logs that cannot be cut; not below what a single one may have. */
    private final long keptBytesMax;

    private long nextLookNanos;
    private boolean hasRoom = true;

    /** A log may have changed since the last look: an idle node looks at none, however many. */
    private boolean unseen = true;

    private long bytes;
    private long keptBytes;
    private long lookedAtNanos;

    /** What logs that cannot be cut may grow by; below zero after a large entry. */
    private double allowedBytes;

    /** A replica. */
    public interface Holder {
        boolean leads();

        long logSizeBytes();

        KeptLog keptLog();

        /**
         * Cuts all of the log that may go.
         *
         * @return how many bytes went
         */
        long leaveBehind(long nowNanos);
    }

    public LogBudget(Limits limits, long nowNanos) {
        this.bytesMax = limits.allLogsBytes();
        this.keptBytesMax = Math.max(bytesMax, limits.catchUpBytes());
        this.nextLookNanos = nowNanos;
        this.lookedAtNanos = nowNanos;
    }

    /** What all logs held at the last look. */
    public long bytes() {
        return bytes;
    }

    /** Whether there is room for what gathers while a snapshot is sent. */
    public boolean hasRoom() {
        return hasRoom;
    }

    /** Whether a replica may add an entry to its log now; to be called once for each. */
    public boolean takes(Holder replica, int entryBytes) {
        if (!isTight() || replica.keptLog().bytes() == 0) {
            return true;
        }
        boolean isAllowed = allowedBytes > 0;
        allowedBytes -= isAllowed ? entryBytes : 0;
        return isAllowed;
    }

    private boolean isTight() {
        return keptBytes >= keptBytesMax / 2;
    }

    private void allow(long nowNanos) {
        double perNano = Math.max(0, keptBytesMax - keptBytes) / (double) FULL_AFTER_NANOS;
        long elapsedNanos = Math.min(nowNanos - lookedAtNanos, SAVED_NANOS_MAX);
        lookedAtNanos = nowNanos;
        allowedBytes =
                isTight()
                        ? Math.min(allowedBytes + perNano * elapsedNanos, perNano * SAVED_NANOS_MAX)
                        : 0;
    }

    /**
     * @param changed whether any log may be another than at the last tick
     */
    public void onTick(Collection<? extends Holder> replicas, boolean changed, long nowNanos) {
        unseen |= changed;
        if (!unseen || nowNanos - nextLookNanos < 0) {
            return;
        }
        nextLookNanos = nowNanos + LOOK_EVERY_NANOS;
        bytes = 0;
        keptBytes = 0;
        long catchUpBytes = 0;
        for (Holder replica : replicas) {
            KeptLog kept = replica.keptLog();
            bytes += replica.logSizeBytes();
            keptBytes += kept.bytes();
            catchUpBytes += kept.forSnapshotBytes();
        }
        allow(nowNanos);
        if (bytes > bytesMax) {
            cutLongest(replicas, bytes - bytesMax, nowNanos);
        }
        hasRoom = catchUpBytes == 0 || catchUpBytes < bytesMax;
        unseen = bytes > bytesMax || isTight(); // What could not be cut now may be later.
    }

    private static void cutLongest(
            Collection<? extends Holder> replicas, long bytesWanted, long nowNanos) {
        List<? extends Holder> longestFirst =
                replicas.stream()
                        .filter(Holder::leads)
                        .sorted(Comparator.comparingLong(Holder::logSizeBytes).reversed())
                        .toList();
        long cut = 0;
        for (Holder replica : longestFirst) {
            if (cut >= bytesWanted) {
                break;
            }
            cut += replica.leaveBehind(nowNanos);
        }
    }
}
