package dev.stator.protocol.alarms;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** When one cause was present within the last waiting time of its alarm. */
final class CauseHistory {
    /** With an update each second, the longest waiting time has fewer spans. */
    private static final int SPANS_MAX = 256;

    /**
     * A cause that appears counts for at most so long before, since the process may have frozen.
     */
    private static final long APPEARED_MILLIS_MAX = 2_000;

    private record Span(long fromMillis, long toMillis, List<Condition.Key> covers) {}

    private final long waitingMillis;
    private final Deque<Span> spans = new ArrayDeque<>();

    /** When the cause was first seen without a cover. */
    private @Nullable Moment first;

    CauseHistory(long waitingMillis) {
        this.waitingMillis = waitingMillis;
    }

    /**
     * Records that the cause is present.
     *
     * @param beforeMillis the time of the book's previous update
     */
    void add(List<Condition.Key> covers, long beforeMillis, Moment now) {
        if (first == null && covers.isEmpty()) {
            first = now;
        }
        Span last = spans.peekLast();
        long fromMillis = Math.max(beforeMillis, now.millis() - APPEARED_MILLIS_MAX);
        if (last != null && last.toMillis >= beforeMillis) {
            fromMillis = last.covers.equals(covers) ? spans.removeLast().fromMillis : last.toMillis;
        }
        if (spans.size() == SPANS_MAX) {
            spans.removeFirst();
        }
        spans.add(new Span(fromMillis, now.millis(), covers));
    }

    /** Forgets what is older than the waiting time, and what a firing alarm has covered. */
    void trim(long nowMillis, Predicate<Condition.Key> fires) {
        spans.removeIf(span ->
                nowMillis - span.toMillis >= waitingMillis || span.covers.stream().anyMatch(fires));
    }

    boolean isEmpty() {
        return spans.isEmpty();
    }

    /**
     * Returns when the cause was first seen, if that is the waiting time ago or more, and the cause
     * was present for more than half of the last waiting time.
     */
    Optional<Moment> prevailsSince(long nowMillis) {
        long presentMillis = 0;
        for (Span span : spans) {
            presentMillis +=
                    Math.max(
                            0,
                            span.toMillis - Math.max(span.fromMillis, nowMillis - waitingMillis));
        }
        return 2 * presentMillis > waitingMillis
                ? Optional.ofNullable(first).filter(it -> nowMillis - it.millis() >= waitingMillis)
                : Optional.empty();
    }
}
