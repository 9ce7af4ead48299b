package dev.stator.simulator.check;

import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Simulation;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the cluster does its work again once faults have stopped: after a while every group
 * has a leader that serves, no request fails any more, and every replica catches up.
 */
public final class ProgressChecker {
    private static final double NANOS_PER_SECOND = 1e9;

    /** How long the cluster may take to recover. */
    public static final long RECOVERY_NANOS = 10_000_000_000L;

    private final Simulation simulation;
    private final Violations violations;
    private long faultsStoppedNanos = Long.MAX_VALUE;

    public ProgressChecker(Simulation simulation, Violations violations) {
        this.simulation = simulation;
        this.violations = violations;
    }

    /** Starts the time for recovery. All nodes must have been started. */
    public void faultsStopped() {
        faultsStoppedNanos = simulation.nowNanos();
    }

    /** A request that was sent at this time has failed. */
    public void requestFailed(String request, long calledNanos, String error) {
        if (faultsStoppedNanos != Long.MAX_VALUE
                && calledNanos - faultsStoppedNanos >= RECOVERY_NANOS) {
            violations.add(
                    Property.PROGRESS,
                    "%.1f s after the last fault %s fails: %s"
                            .formatted(
                                    (calledNanos - faultsStoppedNanos) / NANOS_PER_SECOND,
                                    request,
                                    error));
        }
    }

    /**
     * Checks that all nodes have started and all groups are served, after the time for recovery.
     */
    public void checkServed(SimulatedCluster cluster, List<ReplicaDescriptor> groups) {
        for (SimulatedNode node : cluster.nodes()) {
            if (node.isEntering() && node.upNanos() >= RECOVERY_NANOS) {
                violations.add(
                        Property.PROGRESS,
                        "every start must end once faults have stopped, but "
                                + node.name()
                                + " still waits to enter the cluster");
            }
        }
        for (ReplicaDescriptor group : unserved(cluster, groups)) {
            violations.add(
                    Property.PROGRESS,
                    "no leader serves group " + group.group() + members(cluster, group));
        }
    }

    /** Returns the groups that have no serving leader now. */
    public static List<ReplicaDescriptor> unserved(
            SimulatedCluster cluster, List<ReplicaDescriptor> groups) {
        Set<GroupId> served = new HashSet<>();
        for (SimulatedNode node : cluster.nodes()) {
            node.replicas().stream()
                    .filter(replica -> replica.serves())
                    .forEach(replica -> served.add(replica.group()));
        }
        return groups.stream().filter(group -> !served.contains(group.group())).toList();
    }

    private static String members(SimulatedCluster cluster, ReplicaDescriptor group) {
        StringBuilder text = new StringBuilder();
        for (Member member : group.members()) {
            SimulatedNode node = cluster.node(member.node());
            node.replica(group.group())
                    .ifPresent(replica ->
                            text.append("\n      ")
                                    .append(node.name())
                                    .append(' ')
                                    .append(Descriptions.of(replica)));
        }
        return text.toString();
    }

    /** Checks that no replica lags, after the time for catching up. */
    public void checkCaughtUp(SimulatedCluster cluster, List<ReplicaDescriptor> groups) {
        Optional<String> lagging = ReplicasEqualChecker.lagging(cluster, groups);
        lagging.ifPresent(who -> violations.add(Property.PROGRESS, who));
    }
}
