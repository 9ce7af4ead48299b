package dev.stator.tools.rollout;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What was seen in a few seconds.
 *
 * @param floorMillis the fastest test read, which is mostly the way to the cluster and back
 */
record Interval(double seconds, double floorMillis, Map<String, OfNode> nodes) {
    private static final OfNode NOTHING = new OfNode(Counts.NONE, Counts.NONE, 0, Map.of(), "");

    /** SDKs send a failing request this often, and that is not more traffic. */
    private static final double ATTEMPTS_MAX = 10;

    record Counts(long requests, long failed) {
        static final Counts NONE = new Counts(0, 0);

        Counts plus(Counts other) {
            return new Counts(requests + other.requests, failed + other.failed);
        }

        Counts minus(Counts other) {
            return new Counts(requests - other.requests, failed - other.failed);
        }

        double failedShare() {
            return requests == 0 ? 0 : (double) failed / requests;
        }
    }

    /**
     * @param tests the command's own requests
     * @param clients all requests that have entered at the node, as it has counted them
     * @param timedWrites the test writes that count for its latency
     * @param problem the first failure of a test request, or empty
     */
    record OfNode(
            Counts tests,
            Counts clients,
            long timedWrites,
            Map<Measure, Double> millis,
            String problem) {}

    OfNode of(String node) {
        return nodes.getOrDefault(node, NOTHING);
    }

    Counts sum(Predicate<String> ofNodes, Function<OfNode, Counts> counts) {
        return nodes.keySet().stream()
                .filter(ofNodes)
                .map(this::of)
                .map(counts)
                .reduce(Counts.NONE, Counts::plus);
    }

    /** Returns the requests a second that have entered at some nodes. */
    static double rate(List<Interval> intervals, Predicate<String> ofNodes) {
        double seconds = intervals.stream().mapToDouble(Interval::seconds).sum();
        double requests =
                intervals.stream()
                        .map(interval -> interval.sum(ofNodes, OfNode::clients))
                        .mapToDouble(counts ->
                                counts.requests - counts.failed + counts.failed / ATTEMPTS_MAX)
                        .sum();
        return seconds == 0 ? 0 : requests / seconds;
    }
}
