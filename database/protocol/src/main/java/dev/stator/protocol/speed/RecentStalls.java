package dev.stator.protocol.speed;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * What repeated stalls add to the mean wait of a task. They fall into few samples, so a {@link
 * RecentMedian} misses them.
 */
final class RecentStalls {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The longest stalls are left out, since a healthy node has one now and then. */
    private static final int IGNORED = 2;

    private record Stall(long atNanos, long nanos) {}

    private final Deque<Stall> stalls = new ArrayDeque<>();

    /** Adds the longest wait since the last call, and returns the mean wait in microseconds. */
    long add(long nanos, long nowNanos) {
        stalls.removeIf(stall -> nowNanos - stall.atNanos() >= WINDOW_NANOS);
        stalls.add(new Stall(nowNanos, nanos));
        // A task meets a stall in proportion to its length, and then waits for half of it.
        double waitNanos =
                stalls.stream()
                        .map(Stall::nanos)
                        .sorted(Comparator.reverseOrder())
                        .skip(IGNORED)
                        .mapToDouble(length -> (double) length / WINDOW_NANOS * length / 2)
                        .sum();
        return (long) (waitNanos / 1_000);
    }
}
