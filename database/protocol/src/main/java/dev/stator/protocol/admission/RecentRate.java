package dev.stator.protocol.admission;

/**
 * Estimates units a second as an exponentially weighted mean over about one second. Units that are
 * added between two estimates count as spread evenly over that time.
 */
final class RecentRate {
    private static final double NANOS_PER_SECOND = 1e9;

    private double unitsPerSecond;
    private double addedUnits;
    private long estimatedAtNanos;

    RecentRate(long nowNanos) {
        this.estimatedAtNanos = nowNanos;
    }

    /** Adds units, or takes back some that were added. */
    void add(double units) {
        addedUnits += units;
    }

    double estimate(long nowNanos) {
        double seconds = (nowNanos - estimatedAtNanos) / NANOS_PER_SECOND;
        double faded = -StrictMath.expm1(-seconds);
        double added = seconds > 0 ? addedUnits * faded / seconds : addedUnits;
        unitsPerSecond = Math.max(0, unitsPerSecond * (1 - faded) + added);
        addedUnits = 0;
        estimatedAtNanos = nowNanos;
        return unitsPerSecond;
    }
}
