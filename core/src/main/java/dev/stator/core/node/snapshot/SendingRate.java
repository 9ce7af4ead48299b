package dev.stator.core.node.snapshot;

import dev.stator.replication.GroupId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * How many bytes of rows a second a shard sends beside its clients: as many as leave their writes
 * nearly as fast as they are without a copy.
 *
 * <p>One write at a time is timed, from its proposal until it is committed. That takes the
 * processors, the disks and the network of this node and of a follower. Each window of writes has a
 * 90th percentile. While no rows leave, the median of these is the usual one: a burst of slow
 * writes does not move it. While rows leave, a window that is slower than that lowers the rate, and
 * any other one raises it by half as much.
 */
final class SendingRate {
    /** Whatever clients see: a copy has to end. */
    static final long BYTES_PER_SECOND_MIN = 1L << 20;

    static final long BYTES_PER_SECOND_MAX = SnapshotPace.BYTES_PER_SECOND;

    /** Without a write for so long there is nothing to go by, and the rate is the highest. */
    static final long TIMED_NANOS_MAX = 10_000_000_000L;

    private static final long NEARLY_MIN = BYTES_PER_SECOND_MIN * 5 / 4;
    private static final int WINDOW_WRITES = 128;

    /** Where writes are few, a window ends with the first one after so long. */
    private static final long WINDOW_NANOS = 5_000_000_000L;

    /** So many windows in a row say what is usual. */
    private static final int USUAL_WINDOWS = 48;

    /** By so much a window may be slower than usual. */
    private static final int TOLERATED_PERCENT = 15;

    /** By what part of itself a slow window lowers the rate. */
    private static final int STEP_PART = 8;

    /** For how long rows that have left may be felt. */
    private static final long FELT_NANOS = 2_000_000_000L;

    /** After which a write counts as that slow, and another is timed: it may never be committed. */
    private static final long AWAITED_NANOS_MAX = 1_000_000_000L;

    private final long[] window = new long[WINDOW_WRITES];
    private int writes;
    private long windowBeganNanos;

    /** The percentiles of the last windows that no copy has disturbed, as a ring. */
    private final long[] undisturbed = new long[USUAL_WINDOWS];

    private long undisturbedInARow;

    /** Zero before it is known: every window is slow then. */
    private long usualNanos;

    private long bytesPerSecond = BYTES_PER_SECOND_MIN;
    private long feltUntilNanos;
    private long timedUntilNanos;
    private @Nullable Proposal timed;

    private record Proposal(GroupId group, long lsn, long atNanos) {}

    SendingRate(long nowNanos) {
        windowBeganNanos = nowNanos;
        feltUntilNanos = nowNanos;
        timedUntilNanos = nowNanos;
    }

    long bytesPerSecond(long nowNanos) {
        return timedUntilNanos - nowNanos > 0 ? bytesPerSecond : BYTES_PER_SECOND_MAX;
    }

    void onRowsSent(long nowNanos) {
        feltUntilNanos = nowNanos + FELT_NANOS;
    }

    void onProposed(GroupId group, long lsn, long nowNanos) {
        if (timed != null && nowNanos - timed.atNanos >= AWAITED_NANOS_MAX) {
            took(nowNanos - timed.atNanos, nowNanos);
        }
        if (timed == null) {
            timed = new Proposal(group, lsn, nowNanos);
        }
    }

    void onCommitted(GroupId group, long lsn, long nowNanos) {
        if (timed != null && timed.lsn == lsn && timed.group.equals(group)) {
            took(nowNanos - timed.atNanos, nowNanos);
        }
    }

    private void took(long tookNanos, long nowNanos) {
        window[writes++] = tookNanos;
        timed = null;
        timedUntilNanos = nowNanos + TIMED_NANOS_MAX;
        if (writes == WINDOW_WRITES || nowNanos - windowBeganNanos >= WINDOW_NANOS) {
            Arrays.sort(window, 0, writes);
            endWindow(window[writes * 9 / 10], feltUntilNanos - nowNanos > 0);
            writes = 0;
            windowBeganNanos = nowNanos;
        }
    }

    private void endWindow(long percentileNanos, boolean copies) {
        // Writes that stay slow at the lowest rate have another cause.
        if (!copies || bytesPerSecond < NEARLY_MIN) {
            learn(percentileNanos);
        } else {
            undisturbedInARow = 0;
        }
        if (copies) {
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
