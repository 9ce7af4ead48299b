package dev.stator.server.monitoring;

import static dev.stator.server.monitoring.ProcessMetrics.gauge;
import static dev.stator.server.monitoring.ProcessMetrics.point;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.SplitMessage.Verdict;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.server.node.NodeStatus;
import dev.stator.server.runtime.GroupChanges;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Metrics of a node as a member of groups. Labels name nodes and never groups, because there may be
 * thousands of groups.
 */
final class MemberMetrics {
    private MemberMetrics() {}

    static void addTo(MetricSnapshots.Builder all, List<NodeStatus> nodes, Hearing hearing) {
        all.metricSnapshot(places(nodes));
        all.metricSnapshot(lags(nodes, hearing));
        all.metricSnapshot(changes(nodes));
        all.metricSnapshot(heat(nodes));
        all.metricSnapshot(
                perNode(
                        "stator_log_replicas",
                        "Log replicas on a node, which stand in for members that are away.",
                        nodes,
                        MemberMetrics::logReplicas));
        all.metricSnapshot(
                perNode(
                        "stator_members_absent",
                        "Members that are not heard, or have stand-ins, in the groups that a node leads.",
                        nodes,
                        node -> absentMembers(node, hearing)));
        all.metricSnapshot(
                perNode(
                        "stator_node_load",
                        "The part of the last seconds in which a node's shards have worked, from 0 to 1.",
                        nodes,
                        node -> node.member().usage().loadPercent() / 100.0));
        List<NodeStatus> withDisks =
                nodes.stream().filter(node -> node.member().usage().diskBytes() > 0).toList();
        all.metricSnapshot(
                perNode(
                        "stator_disk_free_bytes",
                        "What a node may still write to the disk of its data directory.",
                        withDisks,
                        node -> node.member().usage().freeBytes()));
        all.metricSnapshot(
                perNode(
                        "stator_disk_size_bytes",
                        "The size of the disk of a node's data directory.",
                        withDisks,
                        node -> node.member().usage().diskBytes()));
    }

    private static GaugeSnapshot places(List<NodeStatus> nodes) {
        GaugeSnapshot.Builder gauge =
                gauge(
                        "stator_node_place",
                        "1 for a node, with its name in stator admin, its zone and its rack.");
        for (NodeStatus node : nodes) {
            node.member()
                    .changes()
                    .nodes()
                    .find(node.member().id())
                    .ifPresent(place ->
                            gauge.dataPoint(
                                    point(
                                            1,
                                            Labels.of(
                                                    "node",
                                                    node.name(),
                                                    "member",
                                                    place.name(),
                                                    "zone",
                                                    place.zone(),
                                                    "rack",
                                                    place.rack()))));
        }
        return gauge.build();
    }

    private static GaugeSnapshot lags(List<NodeStatus> nodes, Hearing hearing) {
        GaugeSnapshot.Builder gauge =
                gauge(
                        "stator_replica_lag_entries",
                        "Entries that a member lacks of the logs of the groups that a node leads.");
        for (NodeStatus node : nodes) {
            Map<NodeId, Long> missing = new HashMap<>();
            for (ReplicaStatus replica : node.replicas()) {
                replica.missingEntries()
                        .forEach((member, entries) -> missing.merge(member, entries, Long::sum));
            }
            for (ClusterNode member : node.member().changes().nodes().nodes()) {
                Long entries = missing.get(member.node());
                if (entries != null) {
                    // In an idle group, the last report of a member that is down would show no lag.
                    long atLeast = hearing.hears().test(member.node()) ? 0 : 1;
                    gauge.dataPoint(
                            point(
                                    (double) Math.max(entries, atLeast),
                                    Labels.of("node", node.name(), "member", member.name())));
                }
            }
        }
        return gauge.build();
    }

    private static GaugeSnapshot heat(List<NodeStatus> nodes) {
        GaugeSnapshot.Builder gauge =
                gauge(
                        "stator_hot_replicas",
                        "Hot replicas on a node, by what follows for their partitions.");
        for (NodeStatus node : nodes) {
            for (Verdict verdict :
                    List.of(Verdict.SPLIT_FOR_HEAT, Verdict.HOT_KEY, Verdict.SEQUENTIAL)) {
                long count =
                        node.replicas().stream()
                                .filter(replica -> replica.heat() == verdict)
                                .count();
                gauge.dataPoint(
                        point(
                                (double) count,
                                Labels.of(
                                        "node",
                                        node.name(),
                                        "verdict",
                                        verdict.name().toLowerCase(Locale.ROOT))));
            }
        }
        return gauge.build();
    }

    private static CounterSnapshot changes(List<NodeStatus> nodes) {
        CounterSnapshot.Builder counter =
                CounterSnapshot.builder()
                        .name("stator_group_changes")
                        .help("Changes of leaders and members in the groups that a node leads.");
        for (NodeStatus node : nodes) {
            for (GroupChanges.Kind kind : GroupChanges.Kind.values()) {
                counter.dataPoint(
                        CounterDataPointSnapshot.builder()
                                .value((double) node.member().changes().count(kind))
                                .labels(
                                        Labels.of(
                                                "node",
                                                node.name(),
                                                "change",
                                                kind.name().toLowerCase(Locale.ROOT)))
                                .build());
            }
        }
        return counter.build();
    }

    private static double logReplicas(NodeStatus node) {
        Member own = new Member(node.member().id(), Member.Role.LOG);
        return (double)
                node.replicas().stream()
                        .filter(replica -> replica.configuration().members().contains(own))
                        .count();
    }

    private static double absentMembers(NodeStatus node, Hearing hearing) {
        return (double)
                node.replicas().stream()
                        .filter(ReplicaStatus::leads)
                        .flatMap(replica -> replica.configuration().members().stream())
                        .filter(member ->
                                member.role() == Member.Role.ABSENT
                                        || !hearing.hears().test(member.node()))
                        .count();
    }

    static GaugeSnapshot perNode(
            String name, String help, List<NodeStatus> nodes, ToDoubleFunction<NodeStatus> of) {
        GaugeSnapshot.Builder gauge = gauge(name, help);
        for (NodeStatus node : nodes) {
            gauge.dataPoint(point(of.applyAsDouble(node), Labels.of("node", node.name())));
        }
        return gauge.build();
    }
}
