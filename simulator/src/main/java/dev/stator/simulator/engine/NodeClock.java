package dev.stator.simulator.engine;

/**
 * The monotonic clock of one machine. It starts at any value, and survives crashes. Its rate
 * changes, within or beyond the bound that leases tolerate.
 */
public final class NodeClock {
    private final Simulation simulation;
    private long baseNanos;
    private long baseLocalNanos;
    private double rate = 1;
    private long baseGainedNanos;

    /**
     * @param startNanos what it shows at the start of the history; may be negative
     */
    public NodeClock(Simulation simulation, long startNanos) {
        this.simulation = simulation;
        this.baseNanos = simulation.nowNanos();
        this.baseLocalNanos = startNanos;
    }

    public long nanos() {
        return baseLocalNanos + (long) ((simulation.nowNanos() - baseNanos) * rate);
    }

    /** Sets the clock's seconds per second of real time. */
    public void setRate(double newRate) {
        baseGainedNanos = gainedNanos();
        baseLocalNanos = nanos();
        baseNanos = simulation.nowNanos();
        rate = newRate;
    }

    /** Jumps ahead, which leases do not tolerate. */
    public void jump(long nanos) {
        if (nanos < 0) {
            throw new IllegalArgumentException("this clock never goes back: " + nanos);
        }
        baseLocalNanos += nanos;
        baseGainedNanos += nanos;
    }

    /** Returns how much it has gained on real time in all. What it has lost does not count. */
    public long gainedNanos() {
        return baseGainedNanos
                + (long) ((simulation.nowNanos() - baseNanos) * Math.max(0, rate - 1));
    }

    /** Returns the real time in which this clock advances by the given time. */
    public long realNanos(long localNanos) {
        return (long) Math.ceil(localNanos / rate);
    }
}
