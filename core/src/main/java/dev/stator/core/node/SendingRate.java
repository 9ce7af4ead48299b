package dev.stator.core.node;

import dev.stator.replication.GroupId;
import org.jspecify.annotations.Nullable;

/**
 * How many bytes of rows a second a shard sends beside its clients: as many as leave their writes
 * as fast as they are without a copy.
 *
 * <p>One write at a time is timed, from its proposal until it is committed. That takes the
 * processors, the disks and the network of this node and of a follower. While no rows leave, the
 * shard learns the usual time, which one write in 20 exceeds. While rows leave, a slower write
 * lowers the rate and any other one raises it, so that it settles where one in 16 is slower.
 */
final class SendingRate {
    /** Whatever clients see: a copy has to end. */
    static final long BYTES_PER_SECOND_MIN = 1L << 20;

    static final long BYTES_PER_SECOND_MAX = SnapshotPace.BYTES_PER_SECOND;

    /** Without a write for so long there is nothing to go by, and the rate is the highest. */
    static final long TIMED_NANOS_MAX = 10_000_000_000L;

    private static final int USUALLY_SLOW_ONE_IN = 20;
    private static final int SLOW_ONE_IN = 16;

    /** By what part of themselves a slow write changes the rate, or the usual time. */
    private static final int RATE_STEP_PART = 8;

    private static final int USUAL_STEP_PART = 64;

    /** Writes that stay slow at the lowest rate have another cause, which is learned slowly. */
    private static final int USUAL_STEP_PART_AT_MIN = 512;

    /** For how long rows that have left may be felt. */
    private static final long FELT_NANOS = 2_000_000_000L;

    /** After which another write is timed: this one may never be committed. */
    private static final long AWAITED_NANOS_MAX = 1_000_000_000L;

    /** Writes that are faster never count as slow. */
    private static final long USUAL_NANOS_MIN = 1_000_000L;

    private long bytesPerSecond = BYTES_PER_SECOND_MIN;
    private long usualNanos = USUAL_NANOS_MIN;
    private long feltUntilNanos;
    private long timedUntilNanos;
    private @Nullable Proposal timed;

    private record Proposal(GroupId group, long lsn, long atNanos) {}

    SendingRate(long nowNanos) {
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
        if (timed == null || nowNanos - timed.atNanos >= AWAITED_NANOS_MAX) {
            timed = new Proposal(group, lsn, nowNanos);
        }
    }

    void onCommitted(GroupId group, long lsn, long nowNanos) {
        if (timed == null || timed.lsn != lsn || !timed.group.equals(group)) {
            return;
        }
        boolean isSlow = nowNanos - timed.atNanos > usualNanos;
        timed = null;
        timedUntilNanos = nowNanos + TIMED_NANOS_MAX;
        if (feltUntilNanos - nowNanos <= 0) {
            learn(isSlow, USUAL_STEP_PART);
            return;
        }
        if (bytesPerSecond < 2 * BYTES_PER_SECOND_MIN) {
            learn(isSlow, USUAL_STEP_PART_AT_MIN);
        }
        long step = bytesPerSecond / RATE_STEP_PART;
        long next = isSlow ? bytesPerSecond - step : bytesPerSecond + step / (SLOW_ONE_IN - 1);
        bytesPerSecond = Math.clamp(next, BYTES_PER_SECOND_MIN, BYTES_PER_SECOND_MAX);
    }

    /** The steps up and down cancel out at the quantile that is looked for. */
    private void learn(boolean isSlow, int stepPart) {
        long step = usualNanos / stepPart;
        long next = isSlow ? usualNanos + step : usualNanos - step / (USUALLY_SLOW_ONE_IN - 1);
        usualNanos = Math.max(next, USUAL_NANOS_MIN);
    }
}
