package dev.stator.core.routing;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * How many requests of one account and operation a router lets be in flight. The limit follows from
 * how long requests wait, wherever they do: for a processor, a disk, a follower or a queue. It
 * needs no measure of what a request costs.
 *
 * <p>Time is cut into intervals. An interval is <i>slow</i> where most of the requests that ended
 * in it took longer than {@link #SLOW_NANOS}, and <i>late</i> where most took longer than {@link
 * #LATE_NANOS}. A slow request whose client has given up on it is late too. A majority decides, so
 * one partition without a leader limits nobody. An interval in which nothing ended says nothing, so
 * neither does a pause.
 *
 * <p>The <i>target</i> is the time that a request is to take under overload: 1.5 s, or less where
 * the clients of most late requests give up. Work for those is lost, and they send it again.
 *
 * <pre>
 * OPEN      no limit. After two slow intervals: LIMITED, a quarter above the most that were in
 *           flight. A closed loop of clients stays below that; a growing queue reaches it
 * LIMITED   the limit is at least the number of requests that are served in the target time. After
 *           four late intervals it is that number, so that by Little's law a request takes so long.
 *           After 2 s without a slow interval and without a refusal: OPEN. Also where it
 *           has refused part of a burst whose rest was served at once
 * </pre>
 */
final class InFlightLimit {
    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int SLOW_INTERVALS_TO_LIMIT = 2;
    private static final int LATE_INTERVALS_TO_LOWER = 4;
    private static final int CALM_INTERVALS_TO_OPEN = 8;
    private static final int SERVED_INTERVALS = 6;
    private static final long TARGET_NANOS_MAX = SERVED_INTERVALS * INTERVAL_NANOS;

    /** The target is this part of the time after which clients give up, since latencies spread. */
    private static final int PATIENCE_PART = 4;

    private static final long TARGET_NANOS_MIN = INTERVAL_NANOS;

    /**
     * A lowered target grows by this part in each interval that is not late. Otherwise an operation
     * that takes longer than the target even without a queue would keep its limit for ever.
     */
    private static final int TARGET_GROWTH_PART = 64;

    /** So many requests are always let in, so that the router sees when the cluster recovers. */
    private static final int LIMIT_MIN = 4;

    private static final int OPEN = Integer.MAX_VALUE;

    private int limit = OPEN;
    private long targetNanos = TARGET_NANOS_MAX;
    private int inFlight;

    /** The most that were in flight since the last interval that was not slow. */
    private int peak;

    /** The requests served in each of the last intervals; a ring. */
    private final int[] servedBefore = new int[SERVED_INTERVALS];

    private int oldest;
    private int slowIntervals;
    private int lateIntervals;
    private int calmIntervals;

    // The present interval.
    private long endNanos;
    private int ended;
    private int served;
    private int slow;
    private int late;
    private int givenUp;
    private long patienceSumNanos;
    private boolean hasRefused;

    InFlightLimit(long nowNanos) {
        endNanos = nowNanos + INTERVAL_NANOS;
    }

    /** Whether a request that arrives now is refused. */
    boolean refuses(long nowNanos) {
        advance(nowNanos);
        boolean isFull = inFlight >= limit;
        hasRefused |= isFull;
        return isFull;
    }

    /** Whether requests have been slow lately, so that there is a limit. */
    boolean isSet() {
        return limit != OPEN;
    }

    void begin() {
        peak = Math.max(peak, ++inFlight);
    }

    /**
     * A request has got the answers of its partitions.
     *
     * @param patienceNanos after which its client gave up; zero if it did not
     */
    void served(long tookNanos, long patienceNanos, long nowNanos) {
        count(tookNanos, patienceNanos, nowNanos);
        served++;
    }

    /** A request has run into its deadline, or a storage node has refused it for its load. */
    void overdue(long patienceNanos, long nowNanos) {
        count(Long.MAX_VALUE, patienceNanos, nowNanos);
    }

    /** A request has ended in a way that says nothing about the load. */
    void left() {
        inFlight--;
    }

    private void count(long tookNanos, long patienceNanos, long nowNanos) {
        advance(nowNanos);
        inFlight--;
        ended++;
        if (tookNanos > SLOW_NANOS) {
            slow++;
            late += tookNanos > LATE_NANOS || patienceNanos > 0 ? 1 : 0;
            givenUp += patienceNanos > 0 ? 1 : 0;
            patienceSumNanos += patienceNanos;
        }
    }

    private void advance(long nowNanos) {
        if (nowNanos - endNanos < 0) {
            return;
        }
        long intervals = (nowNanos - endNanos) / INTERVAL_NANOS + 1;
        endNanos += intervals * INTERVAL_NANOS;
        for (long i = Math.min(intervals, CALM_INTERVALS_TO_OPEN + 1); i > 0; i--) {
            endInterval();
        }
    }

    private void endInterval() {
        if (ended > 0 || inFlight == 0) {
            servedBefore[oldest] = served;
            oldest = (oldest + 1) % SERVED_INTERVALS;
            slowIntervals = slow * 2 > ended ? slowIntervals + 1 : 0;
            lateIntervals = late * 2 > ended ? lateIntervals + 1 : 0;
            calmIntervals = slowIntervals > 0 || hasRefused ? 0 : calmIntervals + 1;
            targetNanos = nextTargetNanos();
            limit = nextLimit();
            peak = slowIntervals > 0 ? peak : inFlight;
        }
        ended = 0;
        served = 0;
        slow = 0;
        late = 0;
        givenUp = 0;
        patienceSumNanos = 0;
        hasRefused = false;
    }

    private long nextTargetNanos() {
        long nanos = TARGET_NANOS_MAX;
        if (lateIntervals == 0 && limit != OPEN) {
            nanos = targetNanos + targetNanos / TARGET_GROWTH_PART;
        } else if (lateIntervals > 0 && givenUp * 2 > late) {
            nanos = patienceSumNanos / givenUp / PATIENCE_PART;
        }
        return Math.clamp(nanos, TARGET_NANOS_MIN, TARGET_NANOS_MAX);
    }

    private int nextLimit() {
        if (limit == OPEN) {
            return slowIntervals < SLOW_INTERVALS_TO_LIMIT ? OPEN : peak + peak / 4 + LIMIT_MIN;
        }
        boolean wasNeedless =
                hasRefused && ended > 0 && slowIntervals == 0 && inFlight <= limit / 4;
        if (wasNeedless || calmIntervals >= CALM_INTERVALS_TO_OPEN) {
            return OPEN;
        }
        long servedInTarget = Arrays.stream(servedBefore).sum() * targetNanos / TARGET_NANOS_MAX;
        int fitting = Math.max((int) servedInTarget, LIMIT_MIN);
        return lateIntervals >= LATE_INTERVALS_TO_LOWER ? fitting : Math.max(limit, fitting);
    }
}
