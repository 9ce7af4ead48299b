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
 * longest logs are truncated, and the member gets snapshots of their groups.
 *
 * <p>Only a leader truncates. Its followers do so when they learn of the truncation.
 *
 * <p>A log cannot be truncated while its leader has the only store, or while a member gets a
 * snapshot. Once such logs together reach half of the bound, their writers are slowed down: they
 * may add only a fraction of the remaining capacity, so the bound is never reached.
 */
public final class LogBudget {
    static final long CHECK_EVERY_NANOS = 200_000_000L;

    /**
     * The time in which the logs would reach the bound if they kept their allowed rate of growth.
     */
    private static final long FULL_AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Unused budget accumulates for at most this time. */
    private static final long BURST_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final long bytesMax;

    /**
     * The bound on the logs that cannot be truncated. It is at least what a single log may have.
     */
    private final long retainedBytesMax;

    private long nextCheckNanos;
    private boolean hasCapacity = true;

    // The sums of all shares.
    private long countedBytes;
    private long countedRetainedBytes;
    private long catchUpBytes;

    private long bytes;
    private long retainedBytes;
    private long checkedAtNanos;

    /**
     * The bytes by which the logs that cannot be truncated may grow. A large entry makes it
     * negative.
     */
    private double budgetBytes;

    /** A replica, as the budget sees it. */
    public interface LogOwner {
        boolean leads();

        long logSizeBytes();

        RetainedLog retainedLog();

        /**
         * Truncates as much of the log as may be truncated.
         *
         * @return the bytes that were freed
         */
        long forceTruncation(long nowNanos);
    }

    /** One replica's part of the sums. The replica updates it, so an idle one costs no time. */
    public final class Share {
        private long logBytes;
        private RetainedLog retained = RetainedLog.NONE;
        private boolean isClosed;

        public void update(LogOwner replica) {
            if (!isClosed) {
                set(replica.logSizeBytes(), replica.retainedLog());
            }
        }

        /** Takes a dropped replica out of the sums for good. */
        public void close() {
            set(0, RetainedLog.NONE);
            isClosed = true;
        }

        private void set(long newBytes, RetainedLog newRetained) {
            countedBytes += newBytes - logBytes;
            countedRetainedBytes += newRetained.bytes() - retained.bytes();
            catchUpBytes += newRetained.forSnapshotBytes() - retained.forSnapshotBytes();
            logBytes = newBytes;
            retained = newRetained;
        }
    }

    public LogBudget(Limits limits, long nowNanos) {
        this.bytesMax = limits.allLogsBytes();
        this.retainedBytesMax = Math.max(bytesMax, limits.catchUpBytes());
        this.nextCheckNanos = nowNanos;
        this.checkedAtNanos = nowNanos;
    }

    /** Returns the size of all logs at the last measurement. */
    public long bytes() {
        return bytes;
    }

    /**
     * Returns whether there is capacity for the entries that accumulate while a snapshot is sent.
     */
    public boolean hasCapacity() {
        return hasCapacity;
    }

    /**
     * Returns whether a replica may add an entry to its log, and charges it. Call it once per
     * entry.
     */
    public boolean tryCharge(LogOwner replica, int entryBytes) {
        if (!isTight() || replica.retainedLog().bytes() == 0) {
            return true;
        }
        boolean isAllowed = budgetBytes > 0;
        budgetBytes -= isAllowed ? entryBytes : 0;
        return isAllowed;
    }

    private boolean isTight() {
        return retainedBytes >= retainedBytesMax / 2;
    }

    private void refill(long nowNanos) {
        double perNano = Math.max(0, retainedBytesMax - retainedBytes) / (double) FULL_AFTER_NANOS;
        long elapsedNanos = Math.min(nowNanos - checkedAtNanos, BURST_NANOS_MAX);
        checkedAtNanos = nowNanos;
        budgetBytes =
                isTight()
                        ? Math.min(budgetBytes + perNano * elapsedNanos, perNano * BURST_NANOS_MAX)
                        : 0;
    }

    /** Takes the sums if that is due, and truncates the longest logs. */
    public void onTick(Collection<? extends LogOwner> replicas, long nowNanos) {
        if (nowNanos - nextCheckNanos < 0) {
            return;
        }
        nextCheckNanos = nowNanos + CHECK_EVERY_NANOS;
        bytes = countedBytes;
        retainedBytes = countedRetainedBytes;
        refill(nowNanos);
        if (bytes > bytesMax) {
            truncateLongest(replicas, bytes - bytesMax, nowNanos);
        }
        hasCapacity = catchUpBytes == 0 || catchUpBytes < bytesMax;
    }

    private static void truncateLongest(
            Collection<? extends LogOwner> replicas, long bytesWanted, long nowNanos) {
        List<? extends LogOwner> longestFirst =
                replicas.stream()
                        .filter(replica -> replica.leads() && replica.logSizeBytes() > 0)
                        .sorted(Comparator.comparingLong(LogOwner::logSizeBytes).reversed())
                        .toList();
        long freedBytes = 0;
        for (LogOwner replica : longestFirst) {
            if (freedBytes >= bytesWanted) {
                break;
            }
            freedBytes += replica.forceTruncation(nowNanos);
        }
    }
}
