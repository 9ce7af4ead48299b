package dev.stator.protocol.speed;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The share of its leaderships that a node takes back after a start, or after it was slow. Its code
 * is not compiled yet and its caches are empty, so the share doubles in steps.
 */
final class ReturnSteps {
    private static final List<Integer> PERCENTS = List.of(0, 6, 12, 25, 50, NodeSpeeds.ALL_PERCENT);

    /** Leaders wait 10 s for a member that has started, so the first step is ready by then. */
    static final long FIRST_STEP_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** Time for the transfers of a step, and for a median that shows their effect. */
    static final long STEP_NANOS_MIN = RecentMedian.WINDOW_NANOS + TimeUnit.SECONDS.toNanos(1);

    /** A node gets warm only by work, so a step ends even if its latency does not hold. */
    static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private int step;
    private long sinceNanos;
    private long firstStepNanos = FIRST_STEP_NANOS;

    ReturnSteps(long nowNanos) {
        sinceNanos = nowNanos;
    }

    /** Begins again. The first step follows with the next call of {@link #advance}. */
    void reset(long nowNanos) {
        step = 0;
        sinceNanos = nowNanos;
        firstStepNanos = 0;
    }

    /**
     * @param latencyHolds whether the node answers about as fast as the others
     * @param isIdle whether no node has calls of clients, so that nobody is spared by waiting
     */
    void advance(boolean latencyHolds, boolean isIdle, long nowNanos) {
        long stepNanos = latencyHolds ? STEP_NANOS_MIN : STEP_NANOS_MAX;
        if (nowNanos - sinceNanos >= (step == 0 ? firstStepNanos : stepNanos)) {
            step = Math.min(isIdle ? PERCENTS.size() : step + 1, PERCENTS.size() - 1);
            sinceNanos = nowNanos;
        }
    }

    int percent() {
        return PERCENTS.get(step);
    }
}
