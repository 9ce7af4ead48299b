package dev.stator.tools.rollout;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Collects the outcomes of the test requests of one interval. Any thread may use it. */
final class TestResults {
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double SLOW_SHARE = 0.9;

    private final Set<String> changed;
    private final Map<String, OfNode> nodes = new HashMap<>();
    private Optional<String> wrongAnswer = Optional.empty();

    private static final class OfNode {
        final List<Long> readNanos = new ArrayList<>();
        final List<Long> writeNanos = new ArrayList<>();
        long requests;
        long failed;
        String problem = "";
    }

    TestResults(Set<String> changed) {
        this.changed = Set.copyOf(changed);
    }

    private OfNode of(String node) {
        return nodes.computeIfAbsent(node, _ -> new OfNode());
    }

    synchronized void passed(String node) {
        of(node).requests++;
    }

    synchronized void timed(String node, long writeNanos, long readNanos) {
        of(node).writeNanos.add(writeNanos);
        of(node).readNanos.add(readNanos);
    }

    synchronized void failed(String node, String problem) {
        OfNode own = of(node);
        own.requests++;
        own.failed++;
        own.problem = own.problem.isEmpty() ? problem : own.problem;
    }

    /** At an unchanged node the way there is the likely cause. The node counts its own failures. */
    void unanswered(String node, String problem) {
        if (changed.contains(node)) {
            failed(node, problem);
        }
    }

    synchronized void wrong(String node, String problem) {
        wrongAnswer =
                wrongAnswer.or(() ->
                        Optional.of(
                                "a test request at %s got a wrong answer: %s"
                                        .formatted(node, problem)));
    }

    synchronized Optional<String> wrongAnswer() {
        return wrongAnswer;
    }

    /** Ends an interval. The nodes' own counts are added to it. */
    synchronized Interval take(double seconds, Map<String, Interval.OfNode> ofClients) {
        Map<String, Interval.OfNode> all = new TreeMap<>(ofClients);
        long floorNanos = Long.MAX_VALUE;
        for (Map.Entry<String, OfNode> entry : nodes.entrySet()) {
            OfNode own = entry.getValue();
            Optional<Interval.OfNode> counted = Optional.ofNullable(ofClients.get(entry.getKey()));
            Map<Measure, Double> millis = new EnumMap<>(Measure.class);
            counted.ifPresent(node -> millis.putAll(node.millis()));
            if (!own.readNanos.isEmpty()) {
                add(millis, own.readNanos, Measure.TEST_READS, Measure.SLOW_TEST_READS);
                add(millis, own.writeNanos, Measure.TEST_WRITES, Measure.SLOW_TEST_WRITES);
                millis.put(Measure.MEAN_OF_TESTS, (mean(own.readNanos) + mean(own.writeNanos)) / 2);
                floorNanos = Math.min(floorNanos, own.readNanos.getFirst());
            }
            all.put(
                    entry.getKey(),
                    new Interval.OfNode(
                            new Interval.Counts(own.requests, own.failed),
                            counted.map(Interval.OfNode::clients).orElse(Interval.Counts.NONE),
                            own.writeNanos.size(),
                            millis,
                            own.problem));
        }
        nodes.clear();
        return new Interval(seconds, floorNanos / NANOS_PER_MILLI, all);
    }

    private static void add(
            Map<Measure, Double> millis, List<Long> nanos, Measure median, Measure slow) {
        Collections.sort(nanos);
        millis.put(median, nanos.get(nanos.size() / 2) / NANOS_PER_MILLI);
        millis.put(slow, nanos.get((int) (nanos.size() * SLOW_SHARE)) / NANOS_PER_MILLI);
    }

    private static double mean(List<Long> nanos) {
        return nanos.stream().mapToLong(Long::longValue).average().orElseThrow() / NANOS_PER_MILLI;
    }
}
