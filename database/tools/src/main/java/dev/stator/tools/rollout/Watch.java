package dev.stator.tools.rollout;

import dev.stator.model.admin.GroupCall.Partition;
import dev.stator.model.admin.MonitorCall.Availability;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.NoQuorumException;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Watches the cluster before and after the restart of a node, until it can decide.
 *
 * <p>A wrong answer, or a changed node that stops, is the build's fault at once. So are errors,
 * unless the traffic has risen. Latency counts only at the time limit, since a new process is slow.
 * If an unchanged node stops, nothing that was seen says anything about the build, and the watch
 * begins again.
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

    private static final int DOWN_INTERVALS_MAX = 3;
    private static final int ATTEMPTS_MAX = 3;
    private static final int USUAL_SECONDS = 120;

    /** A node has all its leaderships back 70 s after its start. */
    private static final Duration LIMIT_MIN = Duration.ofSeconds(90);

    private final Context context;
    private final ClusterClient cluster;
    private final RolloutOptions options;
    private final Map<String, Integer> downIntervals = new HashMap<>();

    /** An unchanged node has stopped or restarted. */
    private static final class DisturbedException extends Exception {
        private static final long serialVersionUID = 1L;

        DisturbedException(String message) {
            super(message);
        }
    }

    private interface Attempt<T> {
        T run() throws IOException, InterruptedException, BadBuildException, DisturbedException;
    }

    Watch(Context context) {
        this.context = context;
        this.cluster = context.cluster();
        this.options = context.options();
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
            awaitHealth();
            Nodes nodes = cluster.nodes();
            context.requireEndpoints(nodes);
            context.tests().prepare(nodes.nodes().size());
            downIntervals.clear();
            try {
                checkProcesses(nodes.nodes());
                T result = attempt.run();
                awaitHealth();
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

    /** Waits until the cluster can spare a node. */
    private void awaitHealth() throws IOException, InterruptedException, BadBuildException {
        Deadline deadline = new Deadline(options.timeout());
        while (true) {
            context.table().requireOwner();
            Health health = cluster.askPatiently(AdminClient::health);
            var _ = health.excludeLosses();
            health.excludeKeys(); // The rollout may be what turns them on.
            List<String> problems =
                    health.isHealthy() ? health.invalidFiles() : health.problemLines();
            if (problems.isEmpty()) {
                return;
            }
            if (!deadline.pause()) {
                String text =
                        "the cluster is not healthy after %s: %s"
                                .formatted(deadline, String.join("; ", problems));
                if (isFaultOfChanged(health)) {
                    throw new BadBuildException(text);
                }
                throw new StopException(text);
            }
        }
    }

    /**
     * The archive and other regions can fail by themselves, so their problems count only if they
     * name the latest node alone.
     */
    private boolean isFaultOfChanged(Health whole) throws IOException, InterruptedException {
        Progress progress = context.progress();
        if (progress.changed().isEmpty()) {
            return false;
        }
        Health replicas = cluster.askPatiently(client -> client.health(false));
        return replicas.isHealthy()
                ? whole.nodesAtFault().equals(Set.of(progress.current()))
                : progress.changed().keySet().containsAll(replicas.nodesAtFault());
    }

    /** Waits until all replicas are intact. */
    void awaitReplicas() throws IOException, InterruptedException {
        Deadline deadline = new Deadline(options.timeout());
        while (true) {
            Health health = cluster.askPatiently(client -> client.health(false));
            if (health.isHealthy()) {
                return;
            }
            if (!deadline.pause()) {
                throw new StopException(
                        "the nodes are back, but not healthy after %s: %s"
                                .formatted(deadline, String.join("; ", health.problemLines())));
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
        Judge judge = new Judge(context.progress(), options.latencyFactor());
        Deadline deadline = limit();
        try (Sampler sampler = new Sampler(context, probed)) {
            for (int intervals = 1; ; intervals++) {
                List<ListedNode> nodes = observe(sampler, judge, deadline);
                Figures figures = Figures.of(judge.latest(), probed.keySet());
                boolean isTimed = isTimed(judge, node.name());
                if (intervals >= intervalsMin
                        && isCalm(judge, deadline)
                        && judge.errors().isEmpty()
                        && isTimed) {
                    checkProcesses(nodes);
                    if (isFirst) {
                        context.table().save(context.progress().with(usual(judge)));
                        warnIfFar(figures);
                    }
                    Set<String> leading =
                            probed.keySet().stream()
                                    .filter(leaders::contains)
                                    .collect(Collectors.toSet());
                    return new NodeBaseline(figures, leading, leads(nodes, node.name()));
                } else if (!isTimed && intervals >= intervalsMin) {
                    throw new DisturbedException(
                            "the test requests at %s could not be timed".formatted(node.name()));
                }
            }
        }
    }

    /** A node that does not answer is found out within a few intervals. */
    private boolean isCalm(Judge judge, Deadline deadline) {
        return deadline.hasPassed() || (downIntervals.isEmpty() && !judge.isInDoubt());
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
                        .thenComparing(
                                other -> context.progress().changed().containsKey(other.name()))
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

    private Deadline limit() {
        return new Deadline(
                Collections.max(List.of(options.watch().plus(options.warmUp()), LIMIT_MIN)));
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
        Judge judge = new Judge(context.progress(), options.latencyFactor());
        Deadline deadline = limit();
        long intervalsMin =
                Math.max(
                        Judge.LATENCY_INTERVALS,
                        Math.ceilDiv(options.watch().toSeconds(), Sampler.INTERVAL.toSeconds()));
        long timedIntervals = 0;
        long writes = 0;
        int calmIntervals = CALM_INTERVALS_MIN;
        try (Sampler sampler = new Sampler(context, probed)) {
            while (true) {
                List<ListedNode> nodes = observe(sampler, judge, deadline);
                boolean works = !baseline.hasLed() || leads(nodes, node);
                long timed = works ? judge.latest().getLast().of(node).timedWrites() : 0;
                writes += timed;
                timedIntervals += timed > 0 ? 1 : 0;
                Optional<Judge.Symptom> symptom = judge.errors().or(judge::slowness);
                calmIntervals = symptom.isEmpty() ? calmIntervals + 1 : 0;
                boolean isEnough =
                        isTimed(judge, node)
                                && works
                                && writes >= WRITES_MIN
                                && timedIntervals >= intervalsMin
                                && isCalm(judge, deadline);
                if ((isEnough && calmIntervals >= CALM_INTERVALS_MIN) || deadline.hasPassed()) {
                    checkProcesses(nodes);
                    if (symptom.isPresent()) {
                        blame(symptom.get(), judge, deadline);
                    } else if (!works) {
                        blame(
                                new Judge.Symptom(
                                        node + " leads no partition any more",
                                        Optional.empty(),
                                        judge.hasMoreTraffic(judge.latest())),
                                judge,
                                deadline);
                    } else if (!isTimed(judge, node) || !downIntervals.isEmpty()) {
                        throw new StopException(
                                "%s could not be judged within %s: it does not lead its partitions of the test table, or a node does not answer"
                                        .formatted(node, deadline));
                    }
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

    /**
     * Adds an interval, ends the watch if that shows errors or a stopped node, and lists the nodes.
     */
    private List<ListedNode> observe(Sampler sampler, Judge judge, Deadline deadline)
            throws IOException, InterruptedException, BadBuildException, DisturbedException {
        judge.add(sampler.next());
        context.table().requireOwner();
        Optional<String> wrong = sampler.wrongAnswer();
        if (wrong.isPresent()) {
            fail(wrong.get());
        }
        List<ListedNode> nodes = listNodes();
        checkAnswers(nodes);
        if (judge.hasFailures()) {
            checkProcesses(nodes);
        }
        Optional<Judge.Symptom> errors = judge.errors();
        if (errors.isPresent() && (!errors.get().hasMoreTraffic() || deadline.hasPassed())) {
            blame(errors.get(), judge, deadline);
        }
        return nodes;
    }

    /** A control plane that fails while all nodes run is the fault of the changed ones. */
    private List<ListedNode> listNodes()
            throws IOException, InterruptedException, BadBuildException {
        try {
            return cluster.askPatiently(client -> client.ask(new ListNodes(false))).nodes();
        } catch (NoQuorumException e) {
            Set<String> down = cluster.downNodes();
            if (context.progress().changed().keySet().containsAll(down)) {
                fail(
                        "the control plane does not answer"
                                + (down.isEmpty()
                                        ? ""
                                        : ", and these nodes are down: "
                                                + String.join(", ", down)));
            }
            throw e;
        }
    }

    private void checkAnswers(List<ListedNode> nodes) throws BadBuildException, DisturbedException {
        for (ListedNode node : nodes) {
            if (node.isAnswering()) {
                downIntervals.remove(node.name());
            } else if (!context.progress().changed().containsKey(node.name())) {
                throw new DisturbedException(
                        node.name() + ", which the rollout has not changed, does not answer");
            } else if (downIntervals.merge(node.name(), 1, Integer::sum) >= DOWN_INTERVALS_MAX) {
                throw new BadBuildException(node.name() + " has stopped answering");
            }
        }
    }

    private void checkProcesses(List<ListedNode> nodes)
            throws IOException, InterruptedException, BadBuildException, DisturbedException {
        List<String> restarted = new ArrayList<>();
        for (ListedNode node : nodes) {
            if (node.isAnswering() && context.processes().hasRestarted(node.name())) {
                restarted.add(node.name());
            }
        }
        for (String node : restarted) {
            if (context.progress().changed().containsKey(node)) {
                throw new BadBuildException(node + " has stopped and started again");
            }
        }
        if (!restarted.isEmpty()) {
            throw new DisturbedException(
                    restarted.getFirst() + ", which the rollout has not changed, has restarted");
        }
    }

    /** Ends the watch with a symptom. Traffic that has risen evenly does not excuse one node. */
    private void blame(Judge.Symptom symptom, Judge judge, Deadline deadline)
            throws IOException, InterruptedException, BadBuildException {
        if (symptom.hasMoreTraffic()
                && !context.progress().changed().isEmpty()
                && (symptom.node().isEmpty() || isBusiest(symptom.node().get(), judge))) {
            throw new StopException(
                    "%s. The traffic has risen, so after %s it is not known whether the build is at fault"
                            .formatted(symptom.text(), deadline));
        }
        fail(symptom.text());
    }

    /** Counts the requests that enter at a node, and those for the partitions that it leads. */
    private boolean isBusiest(String node, Judge judge) throws IOException, InterruptedException {
        Map<String, Double> rates =
                cluster.askPatiently(client -> {
                    Map<String, Double> led = new HashMap<>();
                    client.partitions(
                            Optional.empty(),
                            page ->
                                    page.partitions()
                                            .forEach(it ->
                                                    led.merge(
                                                            it.leader(),
                                                            (double) it.readsPerSecond()
                                                                    + it.writesPerSecond(),
                                                            Double::sum)));
                    return led;
                });
        judge.latest()
                .getLast()
                .nodes()
                .keySet()
                .forEach(name ->
                        rates.merge(
                                name, Interval.rate(judge.latest(), name::equals), Double::sum));
        double own = Objects.requireNonNullElse(rates.remove(node), 0.0);
        return rates.values().stream().allMatch(other -> own > Judge.TRAFFIC_FACTOR * other);
    }

    private void fail(String seen) throws StopException, BadBuildException {
        if (context.progress().changed().isEmpty()) {
            throw new StopException("before any restart, " + seen);
        }
        throw new BadBuildException(seen);
    }
}
