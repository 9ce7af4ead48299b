package dev.stator.tools.load;

import dev.stator.tools.client.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** The results of a benchmark run. A slice is one uninterrupted measurement of a workload. */
public record BenchResult(BenchPlan plan, List<Series> series) {
    /** A server whose JIT compilers take more of its processor time is not warm. */
    public static final double WARM_COMPILER_SHARE_MAX = 0.05;

    /** All slices of one workload on one table of an endpoint, in the order of the rounds. */
    public record Series(
            Workload workload, Endpoint endpoint, long keys, List<SliceResult> slices) {
        /** Returns the sum of all slices. */
        public RequestStats total() {
            RequestStats total = new RequestStats();
            slices.forEach(slice -> total.addLater(slice.stats()));
            return total;
        }

        /** The median of the slices' correct answers per second. */
        public double requestsPerSecond() {
            return Ratio.median(
                    slices.stream()
                            .mapToDouble(slice -> slice.stats().requestsPerSecond())
                            .toArray());
        }

        /** Processor time of the client for each correct answer, in microseconds. */
        public double clientMicrosPerRequest() {
            long nanos = slices.stream().mapToLong(SliceResult::clientNanos).sum();
            return micros(nanos);
        }

        /** Processor time of the server for each correct answer, in microseconds, where known. */
        public OptionalDouble serverMicrosPerRequest() {
            boolean known = slices.stream().allMatch(slice -> slice.serverNanos().isPresent());
            long nanos = slices.stream().mapToLong(slice -> slice.serverNanos().orElse(0L)).sum();
            return known ? OptionalDouble.of(micros(nanos)) : OptionalDouble.empty();
        }

        /** The JIT compilers' share of the server's processor time, where it has such compilers. */
        public OptionalDouble compilerShare() {
            long all = slices.stream().mapToLong(slice -> slice.serverNanos().orElse(0L)).sum();
            long compilers =
                    slices.stream().mapToLong(slice -> slice.compilerNanos().orElse(0L)).sum();
            return slices.stream().allMatch(slice -> slice.compilerNanos().isPresent())
                    ? OptionalDouble.of(compilers / (double) Math.max(1, all))
                    : OptionalDouble.empty();
        }

        /** Whether the compilers are known to have taken too much for a warm server. */
        public boolean isCold() {
            return compilerShare().orElse(0) > WARM_COMPILER_SHARE_MAX;
        }

        private double micros(long nanos) {
            long requests = slices.stream().mapToLong(slice -> slice.stats().successes()).sum();
            return requests == 0 ? 0 : nanos / 1000.0 / requests;
        }
    }

    /**
     * One slice.
     *
     * @param serverNanos processor time of the server's process; empty where it cannot be seen
     * @param compilerNanos the part of it that JIT compilers took; empty where none are seen
     */
    public record SliceResult(
            RequestStats stats,
            long clientNanos,
            Optional<Long> serverNanos,
            Optional<Long> compilerNanos) {}

    /** The series of a workload, the endpoints in the plan's order. */
    public List<Series> of(Workload workload) {
        return series.stream().filter(each -> each.workload() == workload).toList();
    }
}
