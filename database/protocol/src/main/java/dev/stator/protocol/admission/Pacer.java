package dev.stator.protocol.admission;

import java.util.concurrent.TimeUnit;

/**
 * Makes background work yield to clients, by a pause after each step. Without clients there is no
 * pause. With busy clients the work keeps a minimum share of the time. In between, the pause grows
 * with the square of the load.
 */
public final class Pacer {
    /** The longest pause. A step that would need a longer one gets more than the minimum share. */
    static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final int slowdownMax;

    /** The cost that no pause has paid for yet. */
    private double unpaidNanos;

    private long paidAtNanos;

    /**
     * @param slowdownMax with busy clients, the work's share of the time is one divided by this
     */
    public Pacer(int slowdownMax) {
        this.slowdownMax = slowdownMax;
    }

    /** Records the cost of a step that has just ended. */
    public void spent(long costNanos, long nowNanos) {
        unpaidNanos =
                Math.min(unpaidNanos + costNanos, (double) PAUSE_NANOS_MAX / (slowdownMax - 1));
        paidAtNanos = nowNanos;
    }

    /**
     * Returns the time until the next step may begin; zero for now. A pause ends early if the load
     * falls.
     *
     * @param load how busy clients keep the node, from 0 to 1
     */
    public long pauseNanos(double load, long nowNanos) {
        double pausePerCost = (slowdownMax - 1) * load * load;
        double leftNanos =
                unpaidNanos == 0
                        ? 0
                        : Math.max(0, unpaidNanos * pausePerCost - (nowNanos - paidAtNanos));
        unpaidNanos = leftNanos == 0 ? 0 : leftNanos / pausePerCost;
        paidAtNanos = nowNanos;
        return (long) leftNanos;
    }
}
