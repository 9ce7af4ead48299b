package dev.stator.storageengine.background;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when a thread yields its processor. Time between yields earns time that may be lost in
 * them. So on a saturated machine the thread still does a quarter of what it would do without.
 */
final class YieldBudget {
    /** The work between two yields. */
    static final long WORK_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    static final int WAIT_PER_WORK = 3;

    /** Bounds what an idle thread saves up. */
    static final long SAVED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier clock;
    private final Runnable yielding;
    private long workedSinceNanos;

    /** Below zero after a yield that has taken longer than was earned. */
    private long savedNanos;

    YieldBudget(LongSupplier clock, Runnable yielding) {
        this.clock = clock;
        this.yielding = yielding;
        this.workedSinceNanos = clock.getAsLong();
    }

    void yieldIfDue() {
        long nowNanos = clock.getAsLong();
        long workedNanos = nowNanos - workedSinceNanos;
        if (workedNanos < WORK_NANOS) {
            return;
        }
        savedNanos = Math.min(SAVED_NANOS_MAX, savedNanos + workedNanos * WAIT_PER_WORK);
        if (savedNanos > 0) {
            yielding.run();
        }
        workedSinceNanos = clock.getAsLong();
        savedNanos -= workedSinceNanos - nowNanos;
    }
}
