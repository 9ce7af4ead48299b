package dev.stator.tools.rollout;

import dev.stator.model.admin.MonitorCall.DescribeDiagnostics;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.tools.admin.FailedCallException.NoQuorumException;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * One stretch of test requests, which ends early if the cluster fails.
 *
 * <p>A wrong answer, or a changed node that stops, is the build's fault at once. So are errors,
 * unless the traffic has risen.
 */
final class Trial implements AutoCloseable {
    private static final int DOWN_INTERVALS_MAX = 3;

    /** A node has all its leaderships back 70 s after its start. */
    private static final Duration LIMIT_MIN = Duration.ofSeconds(90);

    /** A node gives the same metrics again for 10 s. */
    private static final int INTERVALS_PER_READING = 3;

    /** A node that takes long to gather its metrics has them at a later call. */
    private static final int METRICS_CALLS_MAX = 3;

    private final Context context;
    private final ClusterClient cluster;
    private final Judge judge;
    private final Deadline deadline;
    private final Sampler sampler;
    private final Refusals refusals;

    private int intervals;
    private final Map<String, Integer> downIntervals = new HashMap<>();

    /**
     * @param probed the nodes to time, each with whether it leads the keys that are timed
     */
    Trial(Context context, Map<String, Boolean> probed) throws IOException, InterruptedException {
        this.context = context;
        cluster = context.cluster();
        RolloutOptions options = context.options();
        judge = new Judge(context.progress(), options.latencyFactor());
        deadline =
                new Deadline(
                        Collections.max(
                                List.of(options.watch().plus(options.warmUp()), LIMIT_MIN)));
        Set<String> restarted = new HashSet<>(context.progress().changed());
        restarted.addAll(
                context.processes()
                        .restartedOutOfTurn(cluster.nodes().nodes(), context.progress()));
        refusals = new Refusals(restarted, context.progress().baseline().refusalRates());
        readRefusals();
        sampler = new Sampler(context, probed);
    }

    Judge judge() {
        return judge;
    }

    Deadline deadline() {
        return deadline;
    }

    boolean doAllNodesAnswer() {
        return downIntervals.isEmpty();
    }

    /** A node that does not answer is found out within a few intervals. */
    boolean isCalm() {
        return deadline.hasPassed()
                || (doAllNodesAnswer()
                        && !judge.isInDoubt()
                        && (context.options().allowsRefusals()
                                || (refusals.isMeasured(second()) && !refusals.isInDoubt())));
    }

    /**
     * Returns the {@link Refusals#usualRates}, and requires that the trial could count refusals.
     */
    Map<String, Double> refusalRates() throws StopException {
        if (!refusals.isMeasured(second()) && !context.options().allowsRefusals()) {
            throw new StopException(
                    "the routers' metrics could not be read, so they may refuse requests unseen; --allow-refusals goes on without them");
        }
        return refusals.usualRates();
    }

    /**
     * Adds an interval, ends the watch if that shows errors or a stopped node, and lists the nodes.
     */
    List<ListedNode> next()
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
            context.processes().requireSame(nodes, context.progress());
        }
        Optional<Judge.Symptom> errors = judge.errors();
        if (errors.isPresent() && (!errors.get().hasMoreTraffic() || deadline.hasPassed())) {
            blame(errors.get());
        }
        if (++intervals % INTERVALS_PER_READING == 0) {
            readRefusals();
        }
        Optional<String> refused =
                refusals.symptom().filter(_ -> !context.options().allowsRefusals());
        boolean hasMoreTraffic = judge.hasMoreTraffic(judge.latest());
        if (refused.isPresent() && (!hasMoreTraffic || deadline.hasPassed())) {
            blame(new Judge.Symptom(refused.get(), Optional.empty(), hasMoreTraffic));
        }
        return nodes;
    }

    private void readRefusals() throws InterruptedException {
        Set<String> routers = cluster.routers().keySet();
        Map<String, String> metrics = new HashMap<>();
        try {
            for (String node : routers) {
                for (int calls = 0;
                        calls < METRICS_CALLS_MAX && !metrics.containsKey(node);
                        calls++) {
                    cluster.ask(client -> client.ask(new DescribeDiagnostics(node)))
                            .metrics()
                            .ifPresent(text -> metrics.put(node, text));
                }
            }
        } catch (IOException _) {
            return; // The next reading covers this time too.
        }
        if (metrics.size() == routers.size()) {
            refusals.add(second(), metrics);
        }
    }

    private double second() {
        return deadline.elapsed().toMillis() / 1e3;
    }

    /** A control plane that fails while all nodes run is the fault of the changed ones. */
    private List<ListedNode> listNodes()
            throws IOException, InterruptedException, BadBuildException {
        Deadline patience = new Deadline(ClusterClient.RETRIES);
        for (int attempts = 1; ; attempts++) {
            try {
                return cluster.ask(client -> client.ask(new ListNodes(false))).nodes();
            } catch (NoQuorumException e) {
                Set<String> down = cluster.downNodes();
                boolean areOnlyChangedDown = context.progress().changed().containsAll(down);
                if (areOnlyChangedDown && !down.isEmpty() && attempts > 1) {
                    fail(
                            "the cluster has no quorum, and these nodes are down: "
                                    + String.join(", ", down));
                } else if (!patience.pause()) {
                    if (areOnlyChangedDown) {
                        fail("the control plane does not answer");
                    }
                    throw e;
                }
            } catch (IOException e) {
                if (e instanceof RefusedCallException || !patience.pause()) {
                    throw e;
                }
            }
        }
    }

    private void checkAnswers(List<ListedNode> nodes) throws BadBuildException, DisturbedException {
        for (ListedNode node : nodes) {
            if (node.isAnswering()) {
                downIntervals.remove(node.name());
            } else if (!context.progress().changed().contains(node.name())) {
                throw new DisturbedException(
                        node.name() + ", which the rollout has not changed, does not answer");
            } else if (downIntervals.merge(node.name(), 1, Integer::sum) >= DOWN_INTERVALS_MAX) {
                throw new BadBuildException(node.name() + " has stopped answering");
            }
        }
    }

    /** Ends the watch with a symptom. Traffic that has risen evenly does not excuse one node. */
    void blame(Judge.Symptom symptom) throws IOException, InterruptedException, BadBuildException {
        if (symptom.hasMoreTraffic()
                && !context.progress().changed().isEmpty()
                && (symptom.node().isEmpty() || isBusiest(symptom.node().get()))) {
            throw new StopException(
                    "%s. The traffic has risen, so after %s it is not known whether the build is at fault"
                            .formatted(symptom.text(), deadline));
        }
        fail(symptom.text());
    }

    /** Counts the requests that enter at a node, and those for the partitions that it leads. */
    private boolean isBusiest(String node) throws IOException, InterruptedException {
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

    @Override
    public void close() {
        sampler.close();
    }
}
