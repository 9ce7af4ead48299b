package dev.stator.storagenode.shard.context;

import dev.stator.protocol.admission.CallCost;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.Tenant;
import java.util.concurrent.TimeUnit;

/**
 * Measures how many calls a second a shard takes, so that background work can yield to them. The
 * calls of jobs do not count.
 */
public final class CallRate {
    static final int BUSY_CALLS_PER_SECOND = 2_000;

    /** A call that costs less counts as one. */
    private static final long SMALL_CALL_NANOS = 50_000;

    private static final long PERIOD_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    private long sinceNanos;
    private long calls;
    private double load;

    CallRate(long nowNanos) {
        sinceNanos = nowNanos;
    }

    public void count(Tenant tenant) {
        calls += tenant.isJob() ? 0 : 1;
    }

    /** Counts a large item or a long page as the small calls that would cost as much. */
    public void countWork(long account, PartitionResponse answer) {
        calls += account == Tenant.JOBS ? 0 : CallCost.of(answer) / SMALL_CALL_NANOS;
    }

    /**
     * Returns how busy the shard was in the last period, from 0 to 1. A period ends with a call of
     * this method.
     */
    public double load(long nowNanos) {
        long passedNanos = nowNanos - sinceNanos;
        if (passedNanos >= PERIOD_NANOS_MIN) {
            load = Math.min(1, calls * 1e9 / passedNanos / BUSY_CALLS_PER_SECOND);
            calls = 0;
            sinceNanos = nowNanos;
        }
        return load;
    }
}
