package dev.stator.tools.rollout;

import dev.stator.model.admin.GroupCall.Partition;
import dev.stator.model.admin.MonitorCall.Availability;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Watches the cluster before and after the restart of a node, until it can decide.
 *
 * <p>Latency counts only at the time limit, since a new process is slow. If an unchanged node
 * stops, nothing that was seen says anything about the build, and the watch begins again.
 */
final class Watch {
    static final String ROUTER = "router";

    /** The nodes that a restarted one is compared with. */
    private static final int REFERENCES_MAX = 3;

    /** The command itself is slow at first. */
    private static final int FIRST_BASELINE_INTERVALS = 6;

    /** Enough to see that one write in a hundred fails. */
    private static final int WRITES_MIN = 1_000;

    /** From this round trip on, it hides a node that is a few times slower. */
    private static final double FAR_MILLIS = 10;

    /** After a symptom. Otherwise a slow node would pass in its one best moment. */
    private static final int CALM_INTERVALS_MIN = 4;

    private static final int ATTEMPTS_MAX = 3;
    private static final int USUAL_SECONDS = 120;

    private final Context context;
    private final ClusterClient cluster;
    private final RolloutOptions options;
    private final HealthWait health;

    private interface Attempt<T> {
        T run() throws IOException, InterruptedException, BadBuildException, DisturbedException;
    }

    Watch(Context context) {
        this.context = context;
        this.cluster = context.cluster();
        this.options = context.options();
        this.health = new HealthWait(context);
    }

    /** Measures a node before its restart, and ends with a healthy cluster. */
    NodeBaseline measure(ListedNode node)
            throws IOException, InterruptedException, BadBuildException {
        return undisturbed(() -> baselineOf(node));
    }

    /** Returns once the node that was restarted last has worked well for long enough. */
    void judge() throws IOException, InterruptedException, BadBuildException {
        var _ =
                undisturbed(() -> {
                    judgeOnce();
                    return true;
                });
    }

    private <T> T undisturbed(Attempt<T> attempt)
            throws IOException, InterruptedException, BadBuildException {
        for (int attempts = 1; ; attempts++) {
            health.awaitHealth();
            Nodes nodes = cluster.nodes();
            context.requireEndpoints(nodes);
            context.tests().prepare(nodes.nodes().size());

            try {
                context.processes().requireSame(nodes.nodes(), context.progress());
                T result = attempt.run();
                health.awaitHealth();
                return result;
            } catch (DisturbedException e) {
                if (attempts == ATTEMPTS_MAX) {
                    throw new StopException(
                            e.getMessage()
                                    + ", and the watch has begun %d times".formatted(attempts));
                }
                context.log()
                        .accept(
                                e.getMessage()
                                        + "; the watch begins again when the cluster is healthy");
            }
        }
    }

    private NodeBaseline baselineOf(ListedNode node)
            throws IOException, InterruptedException, BadBuildException, DisturbedException {
        Set<String> leaders =
                context.tests().partitions().stream()
                        .map(Partition::leader)
                        .collect(Collectors.toSet());
        Map<String, Boolean> probed = new LinkedHashMap<>();
        probed.put(node.name(), leaders.contains(node.name()));
        references(node, leaders).forEach(name -> probed.put(name, leaders.contains(name)));
        boolean isFirst = context.progress().passed().isEmpty();
        int intervalsMin = isFirst ? FIRST_BASELINE_INTERVALS : Judge.LATENCY_INTERVALS;

        try (Trial trial = new Trial(context, probed)) {
            Judge judge = trial.judge();
            for (int intervals = 1; ; intervals++) {
                List<ListedNode> nodes = trial.next();
                Figures figures = Figures.of(judge.latest(), probed.keySet());
                boolean isTimed = isTimed(judge, node.name());
                if (intervals >= intervalsMin
                        && trial.isCalm()
                        && judge.errors().isEmpty()
                        && isTimed) {
                    context.processes().requireSame(nodes, context.progress());
                    if (isFirst) {
                        context.table().save(context.progress().with(usual(judge)));
                        warnIfFar(figures);
                    }
                    Set<String> leading =
                            probed.keySet().stream()
                                    .filter(leaders::contains)
                                    .collect(Collectors.toSet());
                    return new NodeBaseline(
                            figures, leading, leads(nodes, node.name()), trial.refusalRates());
                } else if (!isTimed && intervals >= intervalsMin) {
                    throw new DisturbedException(
                            "the test requests at %s could not be timed".formatted(node.name()));
                }
            }
        }
    }

    private void warnIfFar(Figures figures) {
        if (figures.floorMillis() > FAR_MILLIS) {
            context.log()
                    .accept(
                            "warning: the cluster is %d ms away, so a slower build may pass; run this nearer to it"
                                    .formatted(Math.round(figures.floorMillis())));
        }
    }

    /** Prefers nodes that are probed in the same way, and among them unchanged ones. */
    private List<String> references(ListedNode node, Set<String> leaders)
            throws IOException, InterruptedException {
        Comparator<ListedNode> order =
                Comparator.<ListedNode, Boolean>comparing(other ->
                                leaders.contains(other.name()) != leaders.contains(node.name()))
                        .thenComparing(other -> context.progress().changed().contains(other.name()))
                        .thenComparing(other -> !other.roles().equals(node.roles()));
        return cluster.nodes().nodes().stream()
                .filter(other -> !other.name().equals(node.name()))
                .sorted(order)
                .limit(REFERENCES_MAX)
                .map(ListedNode::name)
                .toList();
    }

    private Progress.Usual usual(Judge judge) throws IOException, InterruptedException {
        Availability counts =
                cluster.askPatiently(
                        client -> client.ask(Sampler.counts(-USUAL_SECONDS, Optional.empty())));
        double failedShare =
                counts.nodes().stream()
                        .mapToDouble(node -> Sampler.of(node).clients().failedShare())
                        .max()
                        .orElse(0);
        return new Progress.Usual(Interval.rate(judge.latest(), _ -> true), failedShare);
    }

    private void judgeOnce()
            throws IOException, InterruptedException, BadBuildException, DisturbedException {
        String node = context.progress().current();
        NodeBaseline baseline = context.progress().baseline();
        Map<String, Boolean> probed = new LinkedHashMap<>();
        baseline.figures()
                .nodes()
                .keySet()
                .forEach(name -> probed.put(name, baseline.leaders().contains(name)));

        long intervalsMin =
                Math.max(
                        Judge.LATENCY_INTERVALS,
                        Math.ceilDiv(options.watch().toSeconds(), Sampler.INTERVAL.toSeconds()));
        long timedIntervals = 0;
        long writes = 0;
        int calmIntervals = CALM_INTERVALS_MIN;

        try (Trial trial = new Trial(context, probed)) {
            Judge judge = trial.judge();
            while (true) {
                List<ListedNode> nodes = trial.next();

                boolean works = !baseline.hasLed() || leads(nodes, node);
                long timed = works ? judge.latest().getLast().of(node).timedWrites() : 0;
                writes += timed;
                timedIntervals += timed > 0 ? 1 : 0;
                calmIntervals =
                        judge.errors().or(judge::slowness).isEmpty() ? calmIntervals + 1 : 0;
                boolean isEnough =
                        isTimed(judge, node)
                                && works
                                && writes >= WRITES_MIN
                                && timedIntervals >= intervalsMin
                                && trial.isCalm();
                if ((isEnough && calmIntervals >= CALM_INTERVALS_MIN)
                        || trial.deadline().hasPassed()) {
                    context.processes().requireSame(nodes, context.progress());
                    Optional<Judge.Symptom> symptom = judge.errors().or(judge::lastingSlowness);
                    if (symptom.isPresent()) {
                        trial.blame(symptom.get());
                    } else if (!works) {
                        trial.blame(
                                new Judge.Symptom(
                                        node + " leads no partition any more",
                                        Optional.empty(),
                                        judge.hasMoreTraffic(judge.latest())));
                    } else if (!isTimed(judge, node) || !trial.doAllNodesAnswer()) {
                        throw new StopException(
                                "%s could not be judged within %s: it does not lead its partitions of the test table, or a node does not answer"
                                        .formatted(node, trial.deadline()));
                    }
                    context.table()
                            .save(
                                    context.progress()
                                            .with(baseline.withRefusalRates(trial.refusalRates())));
                    context.log().accept(summary(node, judge, writes));
                    return;
                }
            }
        }
    }

    private static boolean isTimed(Judge judge, String node) {
        return Figures.of(judge.latest(), List.of(node))
                .millis(node, Measure.TEST_WRITES)
                .isPresent();
    }

    private static boolean leads(List<ListedNode> nodes, String name) {
        return nodes.stream().anyMatch(node -> node.name().equals(name) && node.leads() > 0);
    }

    private String summary(String node, Judge judge, long writes) {
        Figures before = context.progress().baseline().figures();
        Figures now = Figures.of(judge.latest(), List.of(node));

        Function<Measure, String> compared =
                measure ->
                        String.format(
                                Locale.ROOT,
                                "%.2f ms (%.2f before)",
                                now.millis(node, measure).orElse(0.0),
                                before.millis(node, measure).orElse(0.0));
        return "%s works: test reads take %s, and %d test writes %s"
                .formatted(
                        node,
                        compared.apply(Measure.TEST_READS),
                        writes,
                        compared.apply(Measure.TEST_WRITES));
    }
}
