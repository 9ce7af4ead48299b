package dev.stator.server.node;

import static dev.stator.server.node.MemberMetrics.perNode;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.wire.ReplicaReport;
import dev.stator.server.node.ProcessMetrics.NodeStatus;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.function.Predicate;

/**
 * Metrics of what is wrong with the nodes of this process. None reads as sound for want of news.
 */
final class HealthMetrics {
    private HealthMetrics() {}

    static void addTo(MetricSnapshots.Builder all, List<NodeStatus> nodes, HealthWatch watch) {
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
    }

    /** A node with a replaced disk is taken to lack one until the control plane has told it. */
    private static long missing(NodeStatus node, HealthWatch watch) {
        return watch.expected()
                .missing(watch.hearing().name(node.member().id()), node.groups())
                .orElse(node.member().hasReplacedDisk() ? 1 : 0);
    }

    private static long count(NodeStatus node, Predicate<ReplicaStatus> counts) {
        return node.replicas().stream().filter(counts).count();
    }
}
