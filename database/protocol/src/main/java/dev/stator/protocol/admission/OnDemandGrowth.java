package dev.stator.protocol.admission;

/**
 * The growth of one on-demand capacity, for reads or for writes. The capacity rises at once to
 * twice the peak, but it doubles at most once in a period (developer guide, "On-demand capacity
 * mode": 30 minutes). A peak that asks for more takes effect in the next period. The capacity never
 * falls.
 */
public final class OnDemandGrowth {
    /**
     * A step is at least this share of the capacity, because each one rewrites a table's record.
     */
    private static final int STEPS_PER_CAPACITY = 20;

    /** Bounds a peak, so that its double fits a long. */
    private static final long UNITS_MAX = Long.MAX_VALUE / 4;

    private long peakUnits;

    /** The capacity with which the period began; zero before the first period. */
    private long baseUnits;

    private long beganAtNanos;

    /** Notes a rate of consumption, in units a second. */
    public void observe(long unitsPerSecond) {
        peakUnits = Math.clamp(unitsPerSecond, peakUnits, UNITS_MAX);
    }

    /**
     * Returns the capacity from now on, and begins a period if that is a rise outside of one.
     *
     * @param presentUnits the capacity so far, which is the warm throughput
     * @param quotaUnits the capacity does not grow beyond it
     */
    public long capacity(long presentUnits, long quotaUnits, long periodNanos, long nowNanos) {
        if (!wantsMore(presentUnits, quotaUnits)) {
            return presentUnits;
        }
        if (!isInPeriod(periodNanos, nowNanos)) {
            baseUnits = presentUnits;
            beganAtNanos = nowNanos;
        }
        long wanted = Math.max(2 * peakUnits, presentUnits + presentUnits / STEPS_PER_CAPACITY);
        return Math.max(presentUnits, Math.min(wanted, Math.min(2 * baseUnits, quotaUnits)));
    }

    /** Returns whether a new object would behave as this one does. */
    public boolean isAtRest(long presentUnits, long quotaUnits, long periodNanos, long nowNanos) {
        return !wantsMore(presentUnits, quotaUnits) && !isInPeriod(periodNanos, nowNanos);
    }

    private boolean wantsMore(long presentUnits, long quotaUnits) {
        return presentUnits < Math.min(2 * peakUnits, quotaUnits);
    }

    private boolean isInPeriod(long periodNanos, long nowNanos) {
        return baseUnits > 0 && nowNanos - beganAtNanos < periodNanos;
    }
}
