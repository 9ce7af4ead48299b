package dev.stator.core.node.context;

import java.util.concurrent.TimeUnit;

/** Measures how many calls a second a shard takes, so that its own work can give way to them. */
public final class CallRate {
    static final int BUSY_CALLS_PER_SECOND = 2_000;

    private static final long PERIOD_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    private long sinceNanos;
    private long calls;
    private double load;

    CallRate(long nowNanos) {
        sinceNanos = nowNanos;
    }

    public void count() {
        calls++;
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
