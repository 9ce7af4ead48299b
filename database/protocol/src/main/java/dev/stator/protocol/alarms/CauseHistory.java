package dev.stator.protocol.alarms;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Records when one cause was present during the last waiting time of its alarm. */
final class CauseHistory {
    /** With an update each second, the longest waiting time has fewer intervals. */
    private static final int INTERVALS_MAX = 256;

    /**
     * A new cause is backdated by at most this time, because the process may have been frozen since
     * the previous update.
     */
    private static final long APPEARED_MILLIS_MAX = 2_000;

    private record Interval(long fromMillis, long toMillis, List<Condition.Key> covers) {}

    private final long waitingMillis;
    private final Deque<Interval> intervals = new ArrayDeque<>();

    /** When the cause was first seen without a cover. */
    private @Nullable ClockReading first;

    CauseHistory(long waitingMillis) {
        this.waitingMillis = waitingMillis;
    }

    /**
     * Records that the cause is present.
     *
     * @param beforeMillis the time of the registry's previous update
     */
    void add(List<Condition.Key> covers, long beforeMillis, ClockReading now) {
        if (first == null && covers.isEmpty()) {
            first = now;
        }
        Interval last = intervals.peekLast();
        long fromMillis = Math.max(beforeMillis, now.millis() - APPEARED_MILLIS_MAX);
        if (last != null && last.toMillis >= beforeMillis) {
            fromMillis =
                    last.covers.equals(covers) ? intervals.removeLast().fromMillis : last.toMillis;
        }
        if (intervals.size() == INTERVALS_MAX) {
            intervals.removeFirst();
        }
        intervals.add(new Interval(fromMillis, now.millis(), covers));
    }

    /** Forgets what is older than the waiting time, and what a firing alarm has covered. */
    void prune(long nowMillis, Predicate<Condition.Key> fires) {
        intervals.removeIf(interval ->
                nowMillis - interval.toMillis >= waitingMillis
                        || interval.covers.stream().anyMatch(fires));
    }

    boolean isEmpty() {
        return intervals.isEmpty();
    }

    /**
     * Returns when the cause was first seen, if that is the waiting time ago or more, and the cause
     * was present for more than half of the last waiting time.
     */
    Optional<ClockReading> prevailsSince(long nowMillis) {
        long presentMillis = 0;
        for (Interval interval : intervals) {
            presentMillis +=
                    Math.max(
                            0,
                            interval.toMillis
                                    - Math.max(interval.fromMillis, nowMillis - waitingMillis));
        }
        return 2 * presentMillis > waitingMillis
                ? Optional.ofNullable(first).filter(it -> nowMillis - it.millis() >= waitingMillis)
                : Optional.empty();
    }
}
