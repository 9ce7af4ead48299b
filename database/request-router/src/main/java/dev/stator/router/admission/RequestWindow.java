package dev.stator.router.admission;

import dev.stator.replication.Invariants;
import java.util.concurrent.TimeUnit;

/**
 * How many requests of one account and kind a router has in flight. The window keeps a backlog at
 * the router, where its waiting time is known and nothing is spent on it yet. It refuses nothing.
 *
 * <p>A request that is slow by nature takes as long among many as among few. One that waits in the
 * cluster does not. So a full window is doubled, and two answers are compared. If their times have
 * followed the number in flight, the window falls below both numbers; otherwise it grows on. An
 * answer that a later request has overtaken says nothing: its delay was its own. While the
 * processors are saturated, more requests could only wait, and nothing is tried.
 */
final class RequestWindow {
    static final int MAX = 16_384;

    /** A shorter time is not worth a smaller window. */
    private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** Without an idle processor, the window is what is served in this time. */
    private static final long SATURATED_NANOS = TimeUnit.MILLISECONDS.toNanos(75);

    /** With longer answers, doubling takes longer than a burst may wait. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);

    /** If all windows double at this time, requests still meet their deadline. */
    private static final long INHERENT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2_400);

    /** While nothing is answered, the window grows by its first size so often. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A window that was not filled for so long shrinks, or a sudden flood would find it open. */
    private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Numbers in flight that differ by less say nothing about a queue. */
    private static final double LOG_STEP_MIN = Math.log(1.4);

    /** No answer shrinks a window below this cost: 100 small writes, or two full pages. */
    private static final long FLOOR_COST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A slow answer allows that cost for each of its seconds, up to so many. */
    private static final int FLOOR_SECONDS_MAX = 3;

    /** What a request costs besides its calls. */
    private static final long REQUEST_NANOS = 20_000;

    private static final int CEILING_FACTOR = 3;

    private final int initialSize;

    /**
     * The part of a request's time that may be travel: to a leader, and from there to a follower.
     */
    private final long networkNanos;

    private int size;
    private int inFlight;

    /** The mean {@code CallCost} of the last requests; zero before the first. */
    private long costNanos;

    private long filledAtNanos;
    private long ceilingNanos;

    /** A time that a smaller window has not shortened. It lifts the ceiling until a queue shows. */
    private long inherentNanos;

    private long lastProgressNanos;
    private boolean hasServed;

    /** When the youngest of the served requests began. */
    private long servedBegunAtNanos;

    // The answer with which the next one is compared. There is none while lastLoad is zero.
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

    /** Returns how long a request has lately taken in a full window; zero if that is not known. */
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

    /** A request has ended, or waits for something else than the cluster's work. */
    void leave() {
        Invariants.check(inFlight > 0, "a request leaves an empty window");
        inFlight--;
    }

    void noteCost(long ofCallsNanos) {
        long nanos = REQUEST_NANOS + ofCallsNanos;
        costNanos = costNanos == 0 ? nanos : (3 * costNanos + nanos) / 4;
    }

    /** Returns the part of a processor that its requests take, by their estimated cost. */
    double usage(long latencyNanos) {
        return (double) inFlight * costNanos / Math.max(1, latencyNanos);
    }

    /**
     * The cluster has served a request.
     *
     * @param isSaturated whether the processors are saturated, and these requests have a part in it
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
        double step = lastLoad == 0 ? 0 : Math.log((double) load / lastLoad);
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
     * @param step the logarithm of the load over the last one; zero if they are alike
     */
    private void probe(int load, long latencyNanos, double step) {
        double delay = step == 0 ? 0 : Math.log((double) latencyNanos / lastLatencyNanos);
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
     * One of many windows hardly changes the queue that all make together. So none grows at a
     * multiple of the shortest time, unless that has come suddenly, or stays although the window is
     * at its least.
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

    /** Cheap requests are not the cause of a queue, however long they take beside others. */
    private int minSize() {
        double seconds = Math.clamp(lastLatencyNanos / 1e9, 1, FLOOR_SECONDS_MAX);
        return costNanos == 0
                ? initialSize
                : (int) Math.ceil(seconds * FLOOR_COST_NANOS / costNanos);
    }

    /** The cluster has failed a request, by its deadline or for lack of room. */
    void failed(int load, long begunAtNanos) {
        if (load > 0 && (!hasServed || begunAtNanos - servedBegunAtNanos > 0)) {
            resize(Math.min(size, load / 2));
        }
    }

    /**
     * Lets time pass while requests wait. Those in flight may be stuck at a leader that is gone.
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
