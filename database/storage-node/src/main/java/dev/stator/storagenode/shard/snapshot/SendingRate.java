package dev.stator.storagenode.shard.snapshot;

import dev.stator.replication.GroupId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the rate at which a shard with clients sends rows, so that their writes stay nearly as
 * fast as without a snapshot.
 *
 * <p>One write at a time is timed, from proposal to commit. That time reflects the processors,
 * disks and network of this node and of a follower. Each window of writes has a 90th percentile.
 * The median of these percentiles while no rows are sent is the usual latency; a burst of slow
 * writes does not move it. While rows are sent, a window slower than usual lowers the rate, and any
 * other window raises it by half as much.
 */
final class SendingRate {
    /** The lowest rate, whatever the latency of writes: a snapshot has to finish. */
    static final long BYTES_PER_SECOND_MIN = 1L << 20;

    static final long BYTES_PER_SECOND_MAX = SnapshotPacer.BYTES_PER_SECOND;

    /** After this long without a timed write, the highest rate applies. */
    static final long TIMED_NANOS_MAX = 10_000_000_000L;

    private static final long NEARLY_MIN = BYTES_PER_SECOND_MIN * 5 / 4;
    private static final int WINDOW_WRITES = 128;

    /** With few writes, a window ends at the first write after this time. */
    private static final long WINDOW_NANOS = 5_000_000_000L;

    /** This many undisturbed windows in a row define the usual latency. */
    private static final int USUAL_WINDOWS = 48;

    /** A window may be this much slower than usual. */
    private static final int TOLERATED_PERCENT = 15;

    /** A slow window lowers the rate by the rate divided by this number. */
    private static final int STEP_PART = 8;

    /** Rows may affect writes for this long after they were sent. */
    private static final long IMPACT_NANOS = 2_000_000_000L;

    /**
     * After this time a write counts as that slow and another one is timed, since it may never
     * commit.
     */
    private static final long AWAITED_NANOS_MAX = 1_000_000_000L;

    private final long[] window = new long[WINDOW_WRITES];
    private int writes;
    private long windowBeganNanos;

    /** The percentiles of the last windows that no snapshot has disturbed, as a ring. */
    private final long[] undisturbed = new long[USUAL_WINDOWS];

    private long undisturbedInARow;

    /** The usual latency. It is zero until it is known, so every window counts as slow. */
    private long usualNanos;

    private long bytesPerSecond = BYTES_PER_SECOND_MIN;
    private long impactUntilNanos;
    private long timedUntilNanos;
    private @Nullable Proposal timed;

    private record Proposal(GroupId group, long lsn, long atNanos) {}

    SendingRate(long nowNanos) {
        windowBeganNanos = nowNanos;
        impactUntilNanos = nowNanos;
        timedUntilNanos = nowNanos;
    }

    long bytesPerSecond(long nowNanos) {
        return timedUntilNanos - nowNanos > 0 ? bytesPerSecond : BYTES_PER_SECOND_MAX;
    }

    void onRowsSent(long nowNanos) {
        impactUntilNanos = nowNanos + IMPACT_NANOS;
    }

    void onProposed(GroupId group, long lsn, long nowNanos) {
        if (timed != null && nowNanos - timed.atNanos >= AWAITED_NANOS_MAX) {
            recordLatency(nowNanos - timed.atNanos, nowNanos);
        }
        if (timed == null) {
            timed = new Proposal(group, lsn, nowNanos);
        }
    }

    void onCommitted(GroupId group, long lsn, long nowNanos) {
        if (timed != null && timed.lsn == lsn && timed.group.equals(group)) {
            recordLatency(nowNanos - timed.atNanos, nowNanos);
        }
    }

    private void recordLatency(long latencyNanos, long nowNanos) {
        window[writes++] = latencyNanos;
        timed = null;
        timedUntilNanos = nowNanos + TIMED_NANOS_MAX;
        if (writes == WINDOW_WRITES || nowNanos - windowBeganNanos >= WINDOW_NANOS) {
            Arrays.sort(window, 0, writes);
            endWindow(window[writes * 9 / 10], impactUntilNanos - nowNanos > 0);
            writes = 0;
            windowBeganNanos = nowNanos;
        }
    }

    private void endWindow(long percentileNanos, boolean isSending) {
        // Writes that stay slow at the lowest rate have another cause.
        if (!isSending || bytesPerSecond < NEARLY_MIN) {
            learn(percentileNanos);
        } else {
            undisturbedInARow = 0;
        }
        if (isSending) {
            boolean isSlow = percentileNanos * 100 > usualNanos * (100 + TOLERATED_PERCENT);
            long step = bytesPerSecond / STEP_PART;
            long next = isSlow ? bytesPerSecond - step : bytesPerSecond + step / 2;
            bytesPerSecond = Math.clamp(next, BYTES_PER_SECOND_MIN, BYTES_PER_SECOND_MAX);
        }
    }

    private void learn(long percentileNanos) {
        undisturbed[(int) (undisturbedInARow++ % USUAL_WINDOWS)] = percentileNanos;
        if (undisturbedInARow >= USUAL_WINDOWS) {
            long[] sorted = undisturbed.clone();
            Arrays.sort(sorted);
            usualNanos = sorted[USUAL_WINDOWS / 2];
        }
    }
}
