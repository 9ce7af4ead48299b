package dev.stator.server.monitoring;

import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.alarms.Condition;
import dev.stator.replication.GroupId;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.NodeStatus;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out what the nodes of this process cannot see from their replicas: whether there is a
 * quorum, which replicas they lack, and whether backups are lost. It reports to the alarms and the
 * metrics, and adds outages to the cluster's events. It runs on a virtual thread of its own, which
 * waits for each answer.
 */
public final class HealthMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
    private static final long CHECK_INTERVAL_MILLIS = 2_000;
    private static final long PAUSE_MILLIS = 250;

    /** In a healthy cluster, only every fifth check asks the control plane. */
    private static final int IDLE_CHECKS = 5;

    /** This exceeds the deadline of a router, which answers every request unless it has stopped. */
    private static final long ANSWER_SECONDS_MAX = 15;

    /**
     * The bound of the events that wait for the control plane. Beyond it the oldest event is only
     * in the log.
     */
    private static final int UNSENT_MAX = 64;

    private static final AdminRequest PROBE = new AdminRequest.ListTables("", Optional.empty(), 1);
    private static final AdminResponse NO_ANSWER =
            new AdminResponse.Failed(
                    new ApiError.ServiceUnavailable("The router has not answered"));

    private final String name;
    private final List<NodeRuntime> nodes;
    private final Reachability reachability;
    private final BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane;
    private final ExpectedReplicas expected = new ExpectedReplicas();
    private final KnownLosses losses = new KnownLosses();
    private final UpgradeStatus upgrade;
    private final QuorumLoss controlPlaneQuorum = new QuorumLoss("the control plane");
    private final QuorumLoss partitionQuorum = new QuorumLoss("all its partitions");
    private final Deque<String> unsent = new ConcurrentLinkedDeque<>();
    private final Thread thread = Thread.ofVirtual().name("health-watch").unstarted(this::run);
    private volatile boolean hasQuorum;
    private volatile long lastFailedProbeMillis = System.currentTimeMillis();

    /**
     * @param name the name of this process in messages, such as "node alpha"
     * @param nodes a live view of the nodes of this process
     */
    public HealthMonitor(
            String name,
            List<NodeRuntime> nodes,
            Reachability reachability,
            BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane) {
        this.name = name;
        this.nodes = nodes;
        this.reachability = reachability;
        this.controlPlane = controlPlane;
        this.upgrade = new UpgradeStatus(nodes);
    }

    public void start() {
        thread.start();
    }

    List<NodeRuntime> nodes() {
        return nodes;
    }

    Reachability reachability() {
        return reachability;
    }

    ExpectedReplicas expected() {
        return expected;
    }

    UpgradeStatus upgrade() {
        return upgrade;
    }

    KnownLosses losses() {
        return losses;
    }

    /**
     * Returns the alarm conditions for a lost quorum, lost backups, blocked deletions and an
     * unfinished upgrade. Any thread may call it.
     */
    List<Condition> conditions() {
        return Stream.of(
                        controlPlaneQuorum.condition().or(partitionQuorum::condition),
                        losses.condition(),
                        losses.deletion(),
                        upgrade.condition())
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns the names of the nodes that this process cannot reach. */
    public List<String> unreachable() {
        return reachability.names(false);
    }

    /** Returns whether the control plane has answered the last probe. */
    boolean hasQuorum() {
        return hasQuorum;
    }

    /** Returns when the last unanswered probe was sent, or else when this monitor was created. */
    long lastFailedProbeMillis() {
        return lastFailedProbeMillis;
    }

    private void run() {
        try {
            for (long checks = 0; !thread.isInterrupted(); checks++) {
                List<String> unreachable = unreachable();
                check(checks % IDLE_CHECKS == 0);
                long pauses = hasQuorum ? CHECK_INTERVAL_MILLIS / PAUSE_MILLIS : 1;
                do {
                    Thread.sleep(PAUSE_MILLIS);
                } while (--pauses > 0 && unreachable.equals(unreachable()));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void check(boolean isDue) {
        int unreachable = reachability.names(false).size();
        boolean probes = isDue || unreachable > 0 || !hasQuorum;
        if (probes) {
            probe();
        }
        if (!hasQuorum) {
            return;
        }
        checkPartitions(unreachable);
        if (probes || runsArchiver()) {
            losses.update(ask(KnownLosses.REQUEST));
        }
        if (isDue) {
            upgrade.update(this::ask);
        }
        if (!expected.isComplete()) {
            updateExpected();
        }
        while (!unsent.isEmpty()
                && !isUnavailable(ask(new AdminRequest.RecordEvent(unsent.getFirst())))) {
            unsent.removeFirst();
        }
    }

    private boolean runsArchiver() {
        return nodes.stream()
                .anyMatch(node -> node.archive().flatMap(ArchivePort::status).isPresent());
    }

    private void probe() {
        long askedNanos = System.nanoTime();
        long askedMillis = System.currentTimeMillis();
        boolean answered = !isUnavailable(ask(PROBE));
        if (thread.isInterrupted()) {
            return;
        }
        lastFailedProbeMillis = answered ? lastFailedProbeMillis : askedMillis;
        hasQuorum = answered;
        if (answered) {
            controlPlaneQuorum.onQuorum(System.nanoTime()).ifPresent(this::recordRecovery);
        } else {
            expected.invalidate();
            controlPlaneQuorum.onLost(
                    "%s gets no answer from the control plane. %s"
                            .formatted(name, describeReachability()),
                    reachability.names(false),
                    askedNanos);
        }
    }

    private static boolean isUnavailable(AdminResponse response) {
        return response instanceof AdminResponse.Failed(ApiError.ServiceUnavailable _);
    }

    /**
     * Detects partitions without a quorum. It reads the replicas only if enough nodes are
     * unreachable for that.
     */
    private void checkPartitions(int unreachable) {
        long without =
                unreachable < 2
                        ? 0
                        : statuses()
                                .flatMap(node -> node.replicas().stream())
                                .filter(replica -> !reachability.reachesQuorumOf(replica))
                                .map(ReplicaStatus::group)
                                .distinct()
                                .count();
        if (without == 0) {
            partitionQuorum.onQuorum(System.nanoTime()).ifPresent(this::recordRecovery);
        } else {
            partitionQuorum.onLost(
                    "%s reaches too few replicas of %d of its partitions. %s"
                            .formatted(name, without, describeReachability()),
                    reachability.names(false),
                    System.nanoTime());
        }
    }

    private String describeReachability() {
        List<String> unreachable = reachability.names(false);
        return unreachable.isEmpty()
                ? "It reaches all nodes, so they are too slow: check their processors, memory and disks"
                : "Reachable nodes: %s. Unreachable: %s"
                        .formatted(
                                String.join(", ", reachability.names(true)),
                                String.join(", ", unreachable));
    }

    private void recordRecovery(String description) {
        LOG.info("{} {}", name, description);
        recordEvent(name + " " + description);
    }

    /** Adds an event to the event log once the control plane answers. Any thread may call it. */
    public void recordEvent(String event) {
        if (unsent.size() >= UNSENT_MAX) {
            unsent.pollFirst();
        }
        unsent.add(event);
    }

    private void updateExpected() {
        Map<String, Set<GroupId>> hosted = new HashMap<>();
        statuses()
                .forEach(node -> hosted.put(reachability.name(node.member().id()), node.groups()));
        if (hosted.size() == nodes.stream().filter(NodeRuntime::isRunning).count()) {
            expected.update(
                    hosted,
                    nodes.stream().mapToInt(NodeRuntime::featureLevel).min().orElse(0),
                    this::ask);
        }
    }

    private Stream<NodeStatus> statuses() {
        return nodes.stream().flatMap(node -> node.status().stream());
    }

    private AdminResponse ask(AdminRequest request) {
        CompletableFuture<AdminResponse> answer = new CompletableFuture<>();
        controlPlane.accept(request, answer::complete);
        try {
            return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            return NO_ANSWER;
        } catch (ExecutionException | TimeoutException e) {
            return NO_ANSWER;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
