package dev.stator.server.monitoring;

import static dev.stator.server.monitoring.MemberMetrics.perNode;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.wire.ReplicaReport;
import dev.stator.server.node.NodeRuntime;
import dev.stator.server.node.NodeStatus;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.function.Predicate;

/** Metrics of the faults of this process's nodes. Missing information never reads as healthy. */
final class HealthMetrics {
    private HealthMetrics() {}

    static void addTo(MetricSnapshots.Builder all, List<NodeStatus> nodes, HealthWatch watch) {
        watch.losses().addTo(all, nodes);
        Hearing hearing = watch.hearing();
        all.metricSnapshot(
                perNode(
                        "stator_replicas_incomplete",
                        "Replicas that a node lacks, or that wait for their items, are damaged or have stopped.",
                        nodes,
                        node ->
                                (double)
                                        (missing(node, watch)
                                                + count(
                                                        node,
                                                        replica ->
                                                                replica.content()
                                                                        != ReplicaReport.Content
                                                                                .WHOLE))));
        all.metricSnapshot(
                perNode(
                        "stator_replicas_missing",
                        "Replicas that a node should have and has not.",
                        nodes,
                        node -> (double) missing(node, watch)));
        all.metricSnapshot(
                perNode(
                        "stator_replicas_damaged",
                        "Replicas with damage that is not repaired yet.",
                        nodes,
                        node -> (double) count(node, ReplicaStatus::damaged)));
        all.metricSnapshot(
                perNode(
                        "stator_replicas_leaderless",
                        "Replicas whose group has no leader with a quorum, as far as their node hears.",
                        nodes,
                        node -> (double) count(node, replica -> !hearing.hasLeader(replica))));
        all.metricSnapshot(
                perNode(
                        "stator_quorum",
                        "1 while the control plane answers a node, for which it needs a quorum.",
                        nodes,
                        _ -> watch.hasQuorum() ? 1 : 0));
        all.metricSnapshot(
                perNode(
                        "stator_nodes_unheard",
                        "Nodes of the cluster that a node does not hear.",
                        nodes,
                        _ -> hearing.names(false).size()));
        List<String> full =
                watch.nodes().stream()
                        .filter(NodeRuntime::diskIsFull)
                        .map(NodeRuntime::name)
                        .toList();
        all.metricSnapshot(
                perNode(
                        "stator_disk_full",
                        "1 while a node refuses writes for lack of disk space.",
                        nodes,
                        node -> full.contains(node.name()) ? 1 : 0));
    }

    /**
     * Counts a node's missing replicas. After a disk replacement it assumes one until the control
     * plane answers.
     */
    private static long missing(NodeStatus node, HealthWatch watch) {
        return watch.expected()
                .missing(watch.hearing().name(node.member().id()), node.groups())
                .orElse(node.member().hasReplacedDisk() ? 1 : 0);
    }

    private static long count(NodeStatus node, Predicate<ReplicaStatus> counts) {
        return node.replicas().stream().filter(counts).count();
    }
}
