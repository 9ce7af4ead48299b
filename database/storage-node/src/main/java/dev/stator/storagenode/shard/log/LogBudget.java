package dev.stator.storagenode.shard.log;

import dev.stator.replication.Limits;
import dev.stator.replication.RetainedLog;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the total size of the logs that a shard's replicas keep in memory. While a member is down
 * each log grows to its own bound, and thousands of such logs exceed a node's memory. So the
 * longest logs are cut, and the member gets snapshots of their groups.
 *
 * <p>Only a leader cuts. Its followers do so when they learn of the cut.
 *
 * <p>A log cannot be cut while its leader has the only store, or while a member gets a snapshot.
 * Once such logs together reach half of the bound, their writers are slowed down: they may add only
 * a fraction of the remaining room, so the bound is never reached.
 */
public final class LogBudget {
    static final long LOOK_EVERY_NANOS = 200_000_000L;

    /**
     * The time in which the logs would reach the bound if they kept their allowed rate of growth.
     */
    private static final long FULL_AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** An unused allowance expires after this time. */
    private static final long SAVED_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final long bytesMax;

    /** The bound on the logs that cannot be cut. It is at least what a single log may have. */
    private final long keptBytesMax;

    private long nextLookNanos;
    private boolean hasRoom = true;

    // The sums of all shares.
    private long countedBytes;
    private long countedKeptBytes;
    private long catchUpBytes;

    private long bytes;
    private long keptBytes;
    private long lookedAtNanos;

    /** The bytes by which the logs that cannot be cut may grow. A large entry makes it negative. */
    private double allowedBytes;

    /** A replica, as the budget sees it. */
    public interface Holder {
        boolean leads();

        long logSizeBytes();

        RetainedLog keptLog();

        /**
         * Cuts as much of the log as may be cut.
         *
         * @return the bytes that were freed
         */
        long leaveBehind(long nowNanos);
    }

    /** One replica's part of the sums. The replica updates it, so an idle one costs no time. */
    public final class Share {
        private long logBytes;
        private RetainedLog kept = RetainedLog.NONE;
        private boolean isClosed;

        public void update(Holder replica) {
            if (!isClosed) {
                become(replica.logSizeBytes(), replica.keptLog());
            }
        }

        /** Takes a dropped replica out of the sums for good. */
        public void close() {
            become(0, RetainedLog.NONE);
            isClosed = true;
        }

        private void become(long newBytes, RetainedLog newKept) {
            countedBytes += newBytes - logBytes;
            countedKeptBytes += newKept.bytes() - kept.bytes();
            catchUpBytes += newKept.forSnapshotBytes() - kept.forSnapshotBytes();
            logBytes = newBytes;
            kept = newKept;
        }
    }

    public LogBudget(Limits limits, long nowNanos) {
        this.bytesMax = limits.allLogsBytes();
        this.keptBytesMax = Math.max(bytesMax, limits.catchUpBytes());
        this.nextLookNanos = nowNanos;
        this.lookedAtNanos = nowNanos;
    }

    /** Returns the size of all logs at the last measurement. */
    public long bytes() {
        return bytes;
    }

    /** Returns whether there is room for the entries that accumulate while a snapshot is sent. */
    public boolean hasRoom() {
        return hasRoom;
    }

    /**
     * Returns whether a replica may add an entry to its log, and charges it. Call it once per
     * entry.
     */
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

    /** Takes the sums if that is due, and cuts the longest logs. */
    public void onTick(Collection<? extends Holder> replicas, long nowNanos) {
        if (nowNanos - nextLookNanos < 0) {
            return;
        }
        nextLookNanos = nowNanos + LOOK_EVERY_NANOS;
        bytes = countedBytes;
        keptBytes = countedKeptBytes;
        allow(nowNanos);
        if (bytes > bytesMax) {
            cutLongest(replicas, bytes - bytesMax, nowNanos);
        }
        hasRoom = catchUpBytes == 0 || catchUpBytes < bytesMax;
    }

    private static void cutLongest(
            Collection<? extends Holder> replicas, long bytesWanted, long nowNanos) {
        List<? extends Holder> longestFirst =
                replicas.stream()
                        .filter(replica -> replica.leads() && replica.logSizeBytes() > 0)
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
