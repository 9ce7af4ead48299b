package dev.stator.server.monitoring;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeStatus;
import dev.stator.server.roles.runtime.GroupChanges;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Metrics of a node as a member of groups. Labels name nodes and never groups, because there may be
 * thousands of groups.
 */
final class MemberMetrics {
    private MemberMetrics() {}

    static void addTo(Scrape all, List<NodeStatus> nodes, Reachability reachability) {
        for (NodeStatus node : nodes) {
            addLocationAndUsage(all, node);
            addLags(all, node, reachability);
            for (SplitVerdict verdict :
                    List.of(
                            SplitVerdict.SPLIT_FOR_HEAT,
                            SplitVerdict.HOT_KEY,
                            SplitVerdict.SEQUENTIAL)) {
                long count = node.count(replica -> replica.heat() == verdict);
                all.add(Metric.HOT_REPLICAS, count, node.name(), Scrape.word(verdict));
            }
            for (GroupChanges.ChangeKind kind : GroupChanges.ChangeKind.values()) {
                long count = node.member().changes().count(kind);
                all.add(Metric.GROUP_CHANGES, count, node.name(), Scrape.word(kind));
            }
            all.add(Metric.LOG_REPLICAS, logReplicas(node), node.name());
            all.add(Metric.MEMBERS_ABSENT, downMembers(node, reachability), node.name());
        }
    }

    private static void addLocationAndUsage(Scrape all, NodeStatus node) {
        String name = node.name();
        Optional<ClusterNode> listed = node.member().changes().nodes().find(node.member().id());
        listed.ifPresent(
                at -> all.add(Metric.NODE_PLACE, 1, name, at.name(), at.zone(), at.rack()));
        NodeUsage usage = node.member().usage();
        all.add(Metric.NODE_LOAD, usage.loadPercent() / 100.0, name);
        if (usage.diskBytes() > 0) {
            all.add(Metric.DISK_FREE_BYTES, usage.freeBytes(), name);
            all.add(Metric.DISK_SIZE_BYTES, usage.diskBytes(), name);
        }
    }

    private static void addLags(Scrape all, NodeStatus node, Reachability reachability) {
        Map<NodeId, Long> missing = new HashMap<>();
        for (ReplicaStatus replica : node.replicas()) {
            replica.missingEntries()
                    .forEach((member, entries) -> missing.merge(member, entries, Long::sum));
        }
        for (ClusterNode member : node.member().changes().nodes().nodes()) {
            Long entries = missing.get(member.node());
            if (entries != null) {
                // In an idle group, the last report of a member that is down would show no lag.
                long lag =
                        Math.max(entries, reachability.isReachable().test(member.node()) ? 0 : 1);
                all.add(Metric.REPLICA_LAG_ENTRIES, lag, node.name(), member.name());
            }
        }
    }

    private static long logReplicas(NodeStatus node) {
        Member own = new Member(node.member().id(), Member.Role.LOG);
        return node.count(replica -> replica.configuration().members().contains(own));
    }

    private static long downMembers(NodeStatus node, Reachability reachability) {
        return node.replicas().stream()
                .filter(ReplicaStatus::leads)
                .flatMap(replica -> replica.configuration().members().stream())
                .filter(reachability::isDown)
                .count();
    }
}
