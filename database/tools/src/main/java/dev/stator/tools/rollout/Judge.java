package dev.stator.tools.rollout;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the symptoms of a bad build in the latest intervals.
 *
 * <p>A changed node is compared with the others in the same seconds, and with its own baseline, so
 * neither a busy cluster nor a slower machine counts against it. A build can also harm all nodes
 * alike, as a slow follower does. That counts only while the traffic is as before.
 */
final class Judge {
    /** The intervals whose latency counts. */
    static final int LATENCY_INTERVALS = 3;

    /** The intervals whose errors count. */
    static final int ERROR_INTERVALS = 12;

    /** Failures in fewer intervals are one incident, such as a change of leaders. */
    private static final int FAILING_INTERVALS_MIN = 3;

    private static final int LASTING_INTERVALS = 6;
    private static final int DOUBT_INTERVALS = 8;
    private static final int FAILURES_MIN = 5;
    private static final int FAILURES_OF_ALL_MIN = 10;
    private static final double FAILED_FACTOR = 3;

    /** What the objective of 99.99 % allows. */
    private static final double FAILED_SLACK = 0.0001;

    /** Traffic has risen if it has grown by this factor. */
    static final double TRAFFIC_FACTOR = 1.5;

    /** Multiplies the latency factor where all nodes are slower. */
    private static final double TOLERANCE_OF_ALL = 1.5;

    private final Progress progress;
    private final double latencyFactor;
    private final List<Interval> intervals = new ArrayList<>();
    private int intervalsSinceFailure;

    /** The slowness that was seen at the end of each of the last intervals. */
    private final Deque<Optional<Symptom>> slownesses = new ArrayDeque<>();

    /**
     * @param node empty if all nodes have it
     * @param hasMoreTraffic whether more requests than before may explain it
     */
    record Symptom(String text, Optional<String> node, boolean hasMoreTraffic) {}

    Judge(Progress progress, double latencyFactor) {
        this.progress = progress;
        this.latencyFactor = latencyFactor;
    }

    void add(Interval interval) {
        intervals.add(interval);
        if (intervals.size() > ERROR_INTERVALS) {
            intervals.removeFirst();
        }
        intervalsSinceFailure = hasFailures() ? intervalsSinceFailure + 1 : 0;
        if (!progress.changed().isEmpty()) {
            slownesses.add(slowness());
        }
        if (slownesses.size() > LASTING_INTERVALS) {
            slownesses.removeFirst();
        }
    }

    /** Returns whether failures have begun too recently to tell whether they will last. */
    boolean isInDoubt() {
        return intervalsSinceFailure > 0 && intervalsSinceFailure < DOUBT_INTERVALS;
    }

    List<Interval> latest() {
        return intervals.subList(
                Math.max(0, intervals.size() - LATENCY_INTERVALS), intervals.size());
    }

    /** Returns whether any failure may be the beginning of a symptom. */
    boolean hasFailures() {
        return intervals.stream()
                        .anyMatch(interval ->
                                interval.sum(_ -> true, Interval.OfNode::tests).failed() > 0)
                || sum(_ -> true, Interval.OfNode::clients).failedShare()
                        > limit(progress.usual().failedShare());
    }

    Optional<Symptom> errors() {
        Source tests = new Source("test requests", Interval.OfNode::tests, 0);
        Source clients =
                new Source(
                        "clients' requests",
                        Interval.OfNode::clients,
                        progress.usual().failedShare());
        return Stream.of(tests, clients)
                .flatMap(source ->
                        progress.changed().reversed().stream()
                                .flatMap(node -> errorsAt(node, source).stream()))
                .findFirst()
                .or(() -> errorsOfAll(tests))
                .or(() -> errorsOfAll(clients));
    }

    private record Source(
            String name, Function<Interval.OfNode, Interval.Counts> counts, double usualShare) {}

    private Optional<Symptom> errorsAt(String node, Source source) {
        Predicate<String> unchanged = other -> !progress.changed().contains(other);
        boolean hasUnchanged = sum(unchanged, source.counts).requests() > 0;
        Interval.Counts others =
                sum(hasUnchanged ? unchanged : other -> !other.equals(node), source.counts);
        Interval.Counts own = sum(node::equals, source.counts);
        List<Interval> failing = failing(node::equals, source);
        if (failing.size() < FAILING_INTERVALS_MIN
                || own.failed() < FAILURES_MIN
                || own.failedShare() <= limit(Math.max(others.failedShare(), source.usualShare))) {
            return Optional.empty();
        }
        String text =
                "%d of %d %s at %s have failed, and %d of %d at the %s nodes%s"
                        .formatted(
                                own.failed(),
                                own.requests(),
                                source.name,
                                node,
                                others.failed(),
                                others.requests(),
                                hasUnchanged ? "unchanged" : "other",
                                example(node::equals));
        return Optional.of(
                new Symptom(
                        text,
                        Optional.of(node),
                        hasMoreTraffic(failing) || hasMoreTraffic(failing, node)));
    }

    private Optional<Symptom> errorsOfAll(Source source) {
        Interval.Counts all = sum(_ -> true, source.counts);
        List<Interval> failing = failing(_ -> true, source);
        if (failing.size() < FAILING_INTERVALS_MIN
                || all.failed() < FAILURES_OF_ALL_MIN
                || all.failedShare() <= limit(source.usualShare)) {
            return Optional.empty();
        }
        String text =
                "%d of %d %s in the cluster have failed%s"
                        .formatted(all.failed(), all.requests(), source.name, example(_ -> true));
        return Optional.of(new Symptom(text, Optional.empty(), hasMoreTraffic(failing)));
    }

    private static double limit(double failedShare) {
        return FAILED_FACTOR * failedShare + FAILED_SLACK;
    }

    private Interval.Counts sum(
            Predicate<String> nodes, Function<Interval.OfNode, Interval.Counts> counts) {
        return intervals.stream()
                .map(interval -> interval.sum(nodes, counts))
                .reduce(Interval.Counts.NONE, Interval.Counts::plus);
    }

    private List<Interval> failing(Predicate<String> nodes, Source source) {
        return intervals.stream()
                .filter(interval -> interval.sum(nodes, source.counts).failed() > 0)
                .toList();
    }

    private String example(Predicate<String> nodes) {
        return intervals.reversed().stream()
                .flatMap(interval ->
                        interval.nodes().keySet().stream()
                                .filter(nodes)
                                .map(node -> interval.of(node).problem()))
                .filter(problem -> !problem.isEmpty())
                .findFirst()
                .map(problem -> " (" + problem + ")")
                .orElse("");
    }

    boolean hasMoreTraffic(List<Interval> during) {
        return Interval.rate(during, _ -> true)
                > TRAFFIC_FACTOR * progress.usual().requestsPerSecond();
    }

    private boolean hasMoreTraffic(List<Interval> during, String node) {
        Figures before = progress.baseline().figures();
        return before.nodes().containsKey(node)
                && Interval.rate(during, node::equals) > TRAFFIC_FACTOR * before.rate(node);
    }

    /** Compares the node that was restarted last with its baseline. */
    Optional<Symptom> slowness() {
        String node = progress.current();
        Figures before = progress.baseline().figures();
        Figures now = Figures.of(latest(), before.nodes().keySet());
        boolean isBusier = hasMoreTraffic(latest(), node);
        for (Measure measure : Measure.values()) {
            double ofOthers = growthOfOthers(now, measure);
            // Other requests than before have another latency on any build.
            if ((measure.isOfTests() || !isBusier)
                    && now.growth(before, node, measure).orElse(0.0)
                            > latencyFactor * measure.tolerance * ofOthers) {
                String text =
                        String.format(
                                Locale.ROOT,
                                "%s at %s is %.2f ms, and was %.2f ms before its restart; at the other nodes it has changed by a factor of %.1f",
                                measure.text,
                                node,
                                now.millis(node, measure).orElseThrow(),
                                before.millis(node, measure).orElseThrow(),
                                ofOthers);
                return Optional.of(
                        new Symptom(text, Optional.of(node), isBusier || hasMoreTraffic(latest())));
            }
        }
        // A read at its leader needs no other node, so a follower can slow only the writes.
        double ofWrites =
                growthOfOthers(now, Measure.TEST_WRITES)
                        / Math.max(1, growthOfOthers(now, Measure.TEST_READS));
        if (ofWrites > TOLERANCE_OF_ALL * latencyFactor && !hasMoreTraffic(latest())) {
            String text =
                    String.format(
                            Locale.ROOT,
                            "since the restart of %s, test writes at the other nodes take %.1f times as long, without more traffic",
                            node,
                            ofWrites);
            return Optional.of(new Symptom(text, Optional.empty(), false));
        }
        return Optional.empty();
    }

    /**
     * Returns the slowness of at least half of the last intervals, so that no one moment decides.
     */
    Optional<Symptom> lastingSlowness() {
        List<Symptom> seen = slownesses.stream().flatMap(Optional::stream).toList();
        return seen.isEmpty() || 2 * seen.size() < slownesses.size()
                ? Optional.empty()
                : Optional.of(seen.getLast());
    }

    private double growthOfOthers(Figures now, Measure measure) {
        return now.nodes().keySet().stream()
                .filter(other -> !other.equals(progress.current()))
                .flatMap(
                        other -> now.growth(progress.baseline().figures(), other, measure).stream())
                .mapToDouble(Double::doubleValue)
                .average()
                .orElse(1);
    }
}
