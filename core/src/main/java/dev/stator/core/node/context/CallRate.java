package dev.stator.core.node.context;

import java.util.concurrent.TimeUnit;

/** Measures how many calls a second a shard takes, so that its own work can give way to them. */
public final class CallRate {
    private static final long PERIOD_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    private long sinceNanos;
    private long calls;
    private long perSecond;

    CallRate(long nowNanos) {
        sinceNanos = nowNanos;
    }

    public void count() {
        calls++;
    }

    /** Returns the average over the last period, which ends with a call of this method. */
    public long perSecond(long nowNanos) {
        long passedNanos = nowNanos - sinceNanos;
        if (passedNanos >= PERIOD_NANOS_MIN) {
            perSecond = Math.round(calls * 1e9 / passedNanos);
            calls = 0;
            sinceNanos = nowNanos;
        }
        return perSecond;
    }
}
