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

    static void addTo(Scrape all, List<NodeStatus> nodes, HealthWatch watch) {
        watch.losses().addTo(all, nodes);
        Hearing hearing = watch.hearing();
        List<String> full =
                watch.nodes().stream()
                        .filter(NodeRuntime::diskIsFull)
                        .map(NodeRuntime::name)
                        .toList();
        for (NodeStatus node : nodes) {
            String name = node.name();
            long missing = missing(node, watch);
            long notWhole =
                    node.count(replica -> replica.content() != ReplicaReport.Content.INTACT);
            all.add(Metric.REPLICAS_INCOMPLETE, missing + notWhole, name);
            all.add(Metric.REPLICAS_MISSING, missing, name);
            all.add(Metric.REPLICAS_DAMAGED, node.count(ReplicaStatus::damaged), name);
            all.add(Metric.REPLICAS_LEADERLESS, node.count(each -> !hearing.hasLeader(each)), name);
            all.add(Metric.REPLICAS_LACKING_RECORDS, node.count(ReplicaStatus::lacksRecords), name);
            all.add(Metric.QUORUM, watch.hasQuorum(), name);
            all.add(Metric.NODES_UNHEARD, hearing.names(false).size(), name);
            all.add(Metric.DISK_FULL, full.contains(name), name);
        }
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
}
