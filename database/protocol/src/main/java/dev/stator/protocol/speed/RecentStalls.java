package dev.stator.protocol.speed;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * What repeated stalls add to the mean of a figure. They fall into few samples, so a {@link
 * RecentMedian} misses them. Long samples in a row are one stall.
 */
final class RecentStalls {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long STALL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /** The worst stalls are left out, since a healthy node has one now and then. */
    private static final int IGNORED = 2;

    /**
     * @param stall the number of the stall to which it belongs
     */
    private record Sample(long atNanos, long nanos, long stall) {
        /** A task meets a stall in proportion to its length, and then waits for half of it. */
        double meanWaitNanos() {
            return (double) nanos / WINDOW_NANOS * nanos / 2;
        }
    }

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long stall;

    /**
     * Adds a sample, and returns the addition to the mean in microseconds.
     *
     * @param nanos zero if nothing was measured
     */
    long add(long nanos, long nowNanos) {
        samples.removeIf(sample -> nowNanos - sample.atNanos() >= WINDOW_NANOS);
        if (nanos >= STALL_NANOS_MIN) {
            samples.add(new Sample(nowNanos, nanos, stall));
        } else if (nanos > 0) {
            stall++;
        }
        return samples.stream()
                .collect(
                        Collectors.groupingBy(
                                Sample::stall, Collectors.summingDouble(Sample::meanWaitNanos)))
                .values()
                .stream()
                .sorted(Comparator.reverseOrder())
                .skip(IGNORED)
                .mapToLong(waitNanos -> (long) (waitNanos / 1_000))
                .sum();
    }
}
