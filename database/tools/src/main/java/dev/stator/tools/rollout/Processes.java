package dev.stator.tools.rollout;

import dev.stator.model.admin.MonitorCall.RunningProcess;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.tools.canary.CanaryPlan;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Finds the nodes that have restarted, by their uptime. */
final class Processes {
    /** Uptimes are whole seconds, and clocks drift. */
    private static final long SLACK_SECONDS = 2;

    /** Less than a watch, so that no later process starts within it. */
    private static final long START_SLACK_SECONDS = 10;

    private final ClusterClient cluster;
    private final Map<String, Reading> readings = new HashMap<>();

    private record Reading(long uptimeSeconds, long answeredNanos, long startSecond) {}

    Processes(ClusterClient cluster) {
        this.cluster = cluster;
    }

    /** Returns whether the node answers, from a process that is younger than that. */
    private boolean hasStartedWithin(String node, Deadline since)
            throws IOException, InterruptedException {
        readings.remove(node);
        var _ = hasRestarted(node);
        Reading reading = readings.get(node);
        return reading != null && reading.uptimeSeconds <= since.elapsed().toSeconds();
    }

    /** Returns whether the node answers from another process than at the last call. */
    private boolean hasRestarted(String node) throws IOException, InterruptedException {
        long askedNanos = System.nanoTime();
        Optional<RunningProcess> process = cluster.ask(client -> client.process(node));
        if (process.isEmpty()) {
            return false;
        }
        long uptime = process.get().uptimeSeconds();
        Reading last =
                readings.put(node, new Reading(uptime, System.nanoTime(), startOf(process.get())));
        return last != null
                && uptime
                        < last.uptimeSeconds
                                + TimeUnit.NANOSECONDS.toSeconds(askedNanos - last.answeredNanos)
                                - SLACK_SECONDS;
    }

    /**
     * Returns what a node lacks to count as back from a restart; empty if it is back.
     *
     * @param since began before the command that restarts it
     */
    Optional<String> lackOf(ListedNode node, Deadline since) throws InterruptedException {
        try {
            if (!hasStartedWithin(node.name(), since)) {
                return Optional.of(
                        readings.containsKey(node.name())
                                ? "its process has not been restarted"
                                : "it does not answer");
            }
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
        if (!node.roles().contains(Watch.ROUTER)) {
            return Optional.empty();
        }
        List<String> problems =
                cluster.routers().containsKey(node.name()) ? List.of() : cluster.identify();
        CanaryPlan.Target target = cluster.routers().get(node.name());
        if (target == null) {
            return Optional.of(
                    "none of the endpoints is its own"
                            + (problems.isEmpty() ? "" : ": " + problems.getFirst()));
        }
        return cluster.isReady(target)
                ? Optional.empty()
                : Optional.of("GET /ready fails at " + target.tables().name());
    }

    /** Requires that a changed node has not restarted since the last call. */
    void requireNoCrash(String node) throws IOException, InterruptedException, BadBuildException {
        if (hasRestarted(node)) {
            throw new BadBuildException(node + " has stopped and started again");
        }
    }

    /** Requires that no node has restarted since the last call. */
    void requireSame(List<ListedNode> nodes, Progress progress)
            throws IOException, InterruptedException, BadBuildException, DisturbedException {
        List<String> restarted = new ArrayList<>();
        for (ListedNode node : nodes.stream().filter(ListedNode::isAnswering).toList()) {
            if (progress.changed().contains(node.name())) {
                requireNoCrash(node.name());
            } else if (hasRestarted(node.name())) {
                restarted.add(node.name());
            }
        }
        if (!restarted.isEmpty()) {
            throw new DisturbedException(
                    restarted.getFirst() + ", which the rollout has not changed, has restarted");
        }
    }

    private static long startOf(RunningProcess process) {
        return Instant.now().getEpochSecond() - process.uptimeSeconds();
    }

    /** Returns when the process started that the node had at the last call. */
    long lastStartOf(String node) {
        return Objects.requireNonNull(readings.get(node)).startSecond;
    }

    /** Returns {@link #lastStartOf} for each node. */
    Map<String, Long> lastStarts() {
        Map<String, Long> starts = new HashMap<>();
        readings.forEach((node, reading) -> starts.put(node, reading.startSecond));
        return starts;
    }

    /**
     * Returns the nodes that have restarted before their turn. They may have the new build and
     * configuration, as a pod has that Kubernetes replaces.
     */
    List<String> restartedOutOfTurn(List<ListedNode> nodes, Progress progress)
            throws IOException, InterruptedException {
        List<String> restarted = new ArrayList<>();
        for (ListedNode node : nodes) {
            Long start = progress.starts().get(node.name());
            if (start != null
                    && !progress.changed().contains(node.name())
                    && isReplaced(node.name(), start)) {
                restarted.add(node.name());
            }
        }
        return restarted;
    }

    /**
     * Returns whether the node answers from a process that has started at another time. That is
     * also so if the time is from a machine with another clock.
     */
    boolean isReplaced(String node, long startSecond) throws IOException, InterruptedException {
        return cluster.askPatiently(client -> client.process(node))
                .filter(process -> Math.abs(startOf(process) - startSecond) > START_SLACK_SECONDS)
                .isPresent();
    }
}
