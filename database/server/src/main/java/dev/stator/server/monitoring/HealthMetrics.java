package dev.stator.server.monitoring;

import dev.stator.protocol.partitions.ReplicaReport;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.NodeStatus;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;

/** Metrics of the faults of this process's nodes. Missing information never reads as healthy. */
final class HealthMetrics {
    private HealthMetrics() {}

    static void addTo(Scrape all, List<NodeStatus> nodes, HealthMonitor health) {
        health.losses().addTo(all, nodes);
        Reachability reachability = health.reachability();
        List<String> full =
                health.nodes().stream()
                        .filter(NodeRuntime::diskIsFull)
                        .map(NodeRuntime::name)
                        .toList();
        for (NodeStatus node : nodes) {
            String name = node.name();
            long missing = missing(node, health);
            long notIntact =
                    node.count(replica -> replica.content() != ReplicaReport.Content.INTACT);
            all.add(Metric.REPLICAS_INCOMPLETE, missing + notIntact, name);
            all.add(Metric.REPLICAS_MISSING, missing, name);
            all.add(Metric.REPLICAS_DAMAGED, node.count(ReplicaStatus::damaged), name);
            all.add(
                    Metric.REPLICAS_LEADERLESS,
                    node.count(each -> !reachability.hasLeader(each)),
                    name);
            all.add(Metric.REPLICAS_LACKING_RECORDS, node.count(ReplicaStatus::lacksRecords), name);
            all.add(Metric.QUORUM, health.hasQuorum(), name);
            all.add(Metric.NODES_UNHEARD, reachability.names(false).size(), name);
            all.add(Metric.DISK_FULL, full.contains(name), name);
        }
    }

    /**
     * Counts a node's missing replicas. After a disk replacement it assumes one until the control
     * plane answers.
     */
    private static long missing(NodeStatus node, HealthMonitor health) {
        return health.expected()
                .missing(health.reachability().name(node.member().id()), node.groups())
                .orElse(node.member().hasReplacedDisk() ? 1 : 0);
    }
}
