package dev.stator.protocol.admission;

/**
 * A token bucket that can go into debt. A token is one capacity unit.
 *
 * <p>The cost of a request is known only after it was served. So a request is admitted while the
 * balance is positive, and its cost is debited afterwards. The bucket admits nothing more until the
 * refill has paid the debt. The debt is bounded by the cost of the requests in flight.
 *
 * <p>All times are of one clock; a time before the latest one counts as the latest.
 */
public final class TokenBucket {
    private static final double NANOS_PER_SECOND = 1e9;

    private double unitsPerSecond;
    private double capacityUnits;
    private double balanceUnits;
    private long filledAtNanos;

    /** Creates a full bucket. */
    public TokenBucket(double unitsPerSecond, double capacityUnits, long nowNanos) {
        check(unitsPerSecond, capacityUnits);
        this.unitsPerSecond = unitsPerSecond;
        this.capacityUnits = capacityUnits;
        this.balanceUnits = capacityUnits;
        this.filledAtNanos = nowNanos;
    }

    private static void check(double unitsPerSecond, double capacityUnits) {
        if (!Double.isFinite(unitsPerSecond + capacityUnits)
                || unitsPerSecond < 0
                || capacityUnits < 0) {
            throw new IllegalArgumentException(
                    "no bucket has a rate of %s and a capacity of %s"
                            .formatted(unitsPerSecond, capacityUnits));
        }
    }

    /** Returns whether the balance is positive. */
    public boolean admits(long nowNanos) {
        return balanceUnits(nowNanos) > 0;
    }

    /** Returns the balance, which is negative while the bucket is in debt. */
    public double balanceUnits(long nowNanos) {
        long elapsedNanos = nowNanos - filledAtNanos;
        if (elapsedNanos > 0) {
            filledAtNanos = nowNanos;
            double refill = unitsPerSecond * (elapsedNanos / NANOS_PER_SECOND);
            balanceUnits = Math.min(capacityUnits, balanceUnits + refill);
        }
        return balanceUnits;
    }

    /** Takes the units, whatever the balance. */
    public void debit(double units, long nowNanos) {
        balanceUnits = balanceUnits(nowNanos) - units;
    }

    /** Gives units back, as far as the capacity allows. */
    public void credit(double units, long nowNanos) {
        balanceUnits = Math.min(capacityUnits, balanceUnits(nowNanos) + units);
    }

    /** Changes rate and capacity from now on. A debt stays; a balance is cut to the capacity. */
    public void resize(double unitsPerSecond, double capacityUnits, long nowNanos) {
        check(unitsPerSecond, capacityUnits);
        this.balanceUnits = Math.min(capacityUnits, balanceUnits(nowNanos));
        this.unitsPerSecond = unitsPerSecond;
        this.capacityUnits = capacityUnits;
    }

    public double unitsPerSecond() {
        return unitsPerSecond;
    }

    public double capacityUnits() {
        return capacityUnits;
    }
}
