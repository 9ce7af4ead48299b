package dev.stator.protocol.speed;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** The median of the last seconds' samples, which a single stall does not move. */
final class RecentMedian {
    static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Sample(long atNanos, long nanos) {}

    private final Deque<Sample> samples = new ArrayDeque<>();

    /**
     * Adds a sample, and returns the lower median in microseconds; zero if there is none.
     *
     * @param nanos zero if nothing was measured
     */
    long add(long nanos, long nowNanos) {
        samples.removeIf(sample -> nowNanos - sample.atNanos() >= WINDOW_NANOS);
        if (nanos > 0) {
            samples.add(new Sample(nowNanos, nanos));
        }
        long[] sorted = samples.stream().mapToLong(Sample::nanos).sorted().toArray();
        return sorted.length == 0 ? 0 : Math.ceilDiv(sorted[(sorted.length - 1) / 2], 1_000);
    }
}
