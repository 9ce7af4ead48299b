package dev.stator.router.admission;

import dev.stator.replication.Invariants;
import java.util.concurrent.TimeUnit;

/**
 * An adaptive concurrency limit for the requests of one account and kind at one router. It keeps
 * any backlog at the router, where the waiting time is known and no work has been spent yet. It
 * refuses nothing itself.
 *
 * <p>The problem is to tell inherently slow requests from requests that queue in the cluster. Only
 * the latency of the latter depends on the <i>load</i>, the number in flight. So a full window is
 * doubled, and two latency samples are compared. If the latency has followed the load, the window
 * shrinks below both loads; otherwise it keeps growing. A request that the last sample has
 * overtaken is ignored, because no shared queue delayed it.
 *
 * <p>While the processors are saturated, more requests could only wait, so the window does not
 * probe.
 */
final class RequestWindow {
    static final int MAX = 16_384;

    /** A latency below this never justifies a smaller window. */
    private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The target latency while the processors are saturated. */
    private static final long SATURATED_NANOS = TimeUnit.MILLISECONDS.toNanos(75);

    /**
     * Above this latency the window may triple, because doubling would take longer than a burst may
     * wait.
     */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);

    /**
     * The highest latency that may count as inherent. If all windows double at it, requests still
     * meet their deadline.
     */
    private static final long INHERENT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2_400);

    /** While no request is answered, the window grows by its initial size at this interval. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * A window that has not been full for this long shrinks, so that it does not admit a sudden
     * flood.
     */
    private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Two loads must differ by at least this log ratio to reveal a queue. */
    private static final double LOG_STEP_MIN = StrictMath.log(1.4);

    /** A window always admits requests of this total cost: 100 small writes, or two full pages. */
    private static final long FLOOR_COST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** That minimum is multiplied by the latency in seconds, up to this factor. */
    private static final int FLOOR_SECONDS_MAX = 3;

    /** What a request costs besides its calls. */
    private static final long REQUEST_NANOS = 20_000;

    private static final int CEILING_FACTOR = 3;

    private final int initialSize;

    /**
     * The latency that the network may add: the round trips to a leader, and from there to a
     * follower.
     */
    private final long networkNanos;

    private int size;
    private int inFlight;

    /** The mean {@code CallCost} of the last requests; zero before the first. */
    private long costNanos;

    private long filledAtNanos;
    private long ceilingNanos;

    /**
     * A latency that a smaller window did not reduce. It raises the ceiling until queueing is
     * detected.
     */
    private long inherentNanos;

    private long lastProgressNanos;
    private boolean hasServed;

    /** The latest start time among the served requests. */
    private long servedBegunAtNanos;

    // The sample with which the next one is compared. There is none while lastLoad is zero.
    private int lastLoad;
    private long lastBegunAtNanos;
    private long lastLatencyNanos;

    RequestWindow(int initialSize, long roundTripNanos) {
        this.networkNanos = 2 * roundTripNanos;
        this.initialSize = initialSize;
        this.size = initialSize;
    }

    int size() {
        return size;
    }

    int inFlight() {
        return inFlight;
    }

    boolean hasCapacity() {
        return inFlight < size;
    }

    /** Returns the most recent latency in a full window; zero if it is not known. */
    long latencyNanos() {
        return lastLatencyNanos;
    }

    /** Returns the request's load: the number in flight if the window is nearly full, else zero. */
    int begin(long nowNanos) {
        if (inFlight++ == 0) {
            lastProgressNanos = nowNanos;
        }
        if (hasCapacity() && nowNanos - filledAtNanos > UNUSED_NANOS + 2 * lastLatencyNanos) {
            size = Math.max(initialSize, Math.min(size, 2 * inFlight));
            filledAtNanos = nowNanos;
            lastLoad = 0;
            lastLatencyNanos = 0;
            ceilingNanos = 0;
            inherentNanos = 0;
        }
        if (8 * inFlight <= 7 * size) {
            return 0;
        }
        filledAtNanos = nowNanos;
        return inFlight;
    }

    /**
     * Releases the slot of a request that has ended, or that waits for something other than the
     * cluster's work.
     */
    void leave() {
        Invariants.check(inFlight > 0, "a request leaves an empty window");
        inFlight--;
    }

    void noteCost(long ofCallsNanos) {
        long nanos = REQUEST_NANOS + ofCallsNanos;
        costNanos = costNanos == 0 ? nanos : (3 * costNanos + nanos) / 4;
    }

    /** Estimates the fraction of a processor that the requests in flight use. */
    double usage(long latencyNanos) {
        return (double) inFlight * costNanos / Math.max(1, latencyNanos);
    }

    /**
     * Samples the latency of a served request, and resizes the window.
     *
     * @param isSaturated whether the processors are saturated, and this window's requests
     *     contribute to that
     */
    void served(int load, long begunAtNanos, long nowNanos, boolean isSaturated) {
        lastProgressNanos = nowNanos;
        if (!hasServed || begunAtNanos - servedBegunAtNanos > 0) {
            hasServed = true;
            servedBegunAtNanos = begunAtNanos;
        }
        if (load == 0 || (lastLoad > 0 && begunAtNanos - lastBegunAtNanos < 0)) {
            return;
        }
        long latencyNanos = Math.max(1, nowNanos - begunAtNanos);
        double step = lastLoad == 0 ? 0 : StrictMath.log((double) load / lastLoad);
        boolean isStep = Math.abs(step) >= LOG_STEP_MIN;
        if (lastLoad > 0 && !isStep && begunAtNanos - lastBegunAtNanos < lastLatencyNanos) {
            return;
        }
        if (isSaturated) {
            long fittingLoad = load * (SATURATED_NANOS + networkNanos) / latencyNanos;
            resize((int) Math.clamp(fittingLoad, load * 3 / 4, 2L * load));
        } else {
            probe(load, latencyNanos, isStep ? step : 0);
        }
        lastLoad = load;
        lastBegunAtNanos = begunAtNanos;
        lastLatencyNanos = latencyNanos;
        resize(size);
    }

    /**
     * Resizes the window by comparing this sample with the last.
     *
     * @param step the log ratio of the two loads; zero if they are similar
     */
    private void probe(int load, long latencyNanos, double step) {
        double delay = step == 0 ? 0 : StrictMath.log((double) latencyNanos / lastLatencyNanos);
        boolean showsQueue = Math.abs(delay) > Math.abs(step) / 2;
        boolean isLatencyFlat = Math.abs(delay) < Math.abs(step) / 4;
        moveCeiling(load, latencyNanos);
        if (isLatencyFlat && step < 0) {
            inherentNanos = Math.min(INHERENT_NANOS_MAX, latencyNanos + latencyNanos / 2);
        } else if (showsQueue) {
            inherentNanos = 0;
        }
        if (latencyNanos > Math.max(ceilingNanos, inherentNanos)) {
            resize(Math.min(size, load / 2));
        } else if (latencyNanos <= ceilingNanos / 2) {
            resize(Math.max(size, (isLatencyFlat && latencyNanos > SLOW_NANOS ? 3 : 2) * load));
        } else if (!showsQueue) {
            resize(Math.max(size, 2 * load));
        } else {
            resize(step < 0 || delay > 0 ? Math.min(load, lastLoad) * 3 / 4 : Math.max(size, load));
        }
    }

    /**
     * Updates the latency above which the window shrinks. One of many windows hardly affects their
     * shared queue, so probing would miss that queue. The ceiling is therefore a multiple of the
     * lowest latency. It rises only if the latency jumps suddenly, or stays high at the minimum
     * window size.
     */
    private void moveCeiling(int load, long latencyNanos) {
        long fittingNanos = CEILING_FACTOR * Math.max(FAST_NANOS + networkNanos, latencyNanos);
        if (fittingNanos < ceilingNanos
                || ceilingNanos == 0
                || latencyNanos > CEILING_FACTOR * Math.max(ceilingNanos, lastLatencyNanos)) {
            ceilingNanos = fittingNanos;
        } else if (latencyNanos > ceilingNanos && load <= minSize()) {
            ceilingNanos += ceilingNanos / 4;
        }
    }

    /**
     * Returns the minimum size. Cheap requests get a larger one, because they do not cause a queue
     * even if they wait in it.
     */
    private int minSize() {
        double seconds = Math.clamp(lastLatencyNanos / 1e9, 1, FLOOR_SECONDS_MAX);
        return costNanos == 0
                ? initialSize
                : (int) Math.ceil(seconds * FLOOR_COST_NANOS / costNanos);
    }

    /**
     * Shrinks the window after a timeout or an overload error, unless a later request has been
     * served.
     */
    void failed(int load, long begunAtNanos) {
        if (load > 0 && (!hasServed || begunAtNanos - servedBegunAtNanos > 0)) {
            resize(Math.min(size, load / 2));
        }
    }

    /**
     * Grows a full window that gets no answers. The requests in flight may be stuck at a failed
     * leader.
     */
    void onTick(long nowNanos, boolean isSaturated) {
        if (!hasCapacity()
                && nowNanos - lastProgressNanos >= Math.max(STALL_NANOS, 2 * lastLatencyNanos)) {
            lastProgressNanos = nowNanos;
            size = Math.min(MAX, inFlight + (isSaturated ? 1 : initialSize));
        }
    }

    private void resize(int wanted) {
        size = Math.clamp(wanted, minSize(), MAX);
    }
}
