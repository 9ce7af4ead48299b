package dev.stator.storagenode.shard.scrub;

import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.port.ScrubLimits;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the pass of a partition is due, and how fast it may go. Each group has its own
 * offset in the period, which follows from its id. So groups that were created together are not
 * scrubbed together.
 */
record ScrubSchedule(ScrubLimits limits) {
    /** The first pass comes within this time, because until then no age is durable. */
    static final long FIRST_WITHIN_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** An incomplete pass is retried after the period divided by this number. */
    static final int RETRY_PART = 8;

    /** Divides the highest rate, unless the pass is late or an operator waits for it. */
    static final int NORMAL_RATE_DIVISOR = 8;

    /** Divides the highest rate instead while clients keep the shard busy. */
    static final int BUSY_RATE_DIVISOR = 32;

    /** The least grace before a partition is overdue. With less, any pause would make it so. */
    private static final long GRACE_MILLIS_MIN = TimeUnit.MINUTES.toMillis(1);

    /** The golden ratio, as a fraction of 2^64, spreads consecutive ids evenly. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private static long offsetOf(GroupId group, long millis) {
        return Math.unsignedMultiplyHigh(group.value() * SPREAD, millis);
    }

    /**
     * @param knownMillis for how long the shard has had the replica while the scrub was on
     */
    boolean isDue(GroupId group, ScrubState state, long nowMillis, long knownMillis) {
        long period = limits.periodMillis();
        if (state.running().isPresent()) {
            return true;
        }
        if (state.ended().isEmpty()) {
            long within = Math.min(period, FIRST_WITHIN_MILLIS);
            return knownMillis >= within / 4 + offsetOf(group, within - within / 4);
        }
        ScrubPass last = state.ended().get();
        long offset = offsetOf(group, period);
        return Math.floorDiv(nowMillis - offset, period)
                        != Math.floorDiv(last.beganMillis() - offset, period)
                || (!last.coverage().isComplete()
                        && nowMillis - last.beganMillis() >= period / RETRY_PART);
    }

    long ageMillis(ScrubState state, long nowMillis, long knownMillis) {
        long sinceMillis =
                state.verifiedMillis() != 0 ? state.verifiedMillis() : state.sinceMillis();
        return sinceMillis == 0 ? knownMillis : Math.max(0, nowMillis - sinceMillis);
    }

    boolean isOverdue(long ageMillis) {
        return ageMillis
                > limits.periodMillis() + Math.max(limits.periodMillis(), GRACE_MILLIS_MIN);
    }

    /**
     * Returns the rate of a running pass. It is late once its partition is a quarter period behind.
     */
    long bytesPerSecond(ScrubState state, long nowMillis, boolean shardIsBusy) {
        long period = limits.periodMillis();
        ScrubPass pass = state.running().orElseThrow();
        boolean isLate =
                ageMillis(state, nowMillis, 0) > period + period / 4
                        || nowMillis - pass.beganMillis() > period / 4;
        return pass.isWanted() || isLate
                ? limits.bytesPerSecond()
                : Math.ceilDiv(
                        limits.bytesPerSecond(),
                        shardIsBusy ? BUSY_RATE_DIVISOR : NORMAL_RATE_DIVISOR);
    }
}
