package dev.stator.server.monitoring;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.model.table.TableDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.server.node.NodeStatus;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Metrics of the partitions whose timestamps are in the future because a clock was wrong. */
final class TimestampMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;

    private TimestampMetrics() {}

    static void addTo(MetricSnapshots.Builder all, List<NodeStatus> nodes) {
        GaugeSnapshot.Builder ahead =
                GaugeSnapshot.builder()
                        .name("stator_partition_timestamps_ahead_seconds")
                        .help("How far timestamps of a partition are ahead of its leader's clock.");
        Map<Long, TableDescriptor> tables = new HashMap<>();
        nodes.forEach(
                node -> node.tables().forEach(table -> tables.put(table.id().value(), table)));
        for (NodeStatus node : nodes) {
            for (ReplicaStatus replica : node.replicas()) {
                if (replica.leads()
                        && replica.timestampsAheadMillis() > 0
                        && !replica.group().equals(GroupId.SYSTEM)) {
                    // A node without the role memds does not know the names of tables.
                    TableDescriptor table = tables.get(replica.origin().tableId());
                    Labels labels =
                            Labels.of(
                                    "node",
                                    node.name(),
                                    "group",
                                    Long.toString(replica.group().value()),
                                    "account",
                                    table == null ? "" : table.accountId(),
                                    "table",
                                    table == null ? "" : table.name());
                    ahead.dataPoint(
                            GaugeDataPointSnapshot.builder()
                                    .value(
                                            (double) replica.timestampsAheadMillis()
                                                    / MILLIS_PER_SECOND)
                                    .labels(labels)
                                    .build());
                }
            }
        }
        all.metricSnapshot(ahead.build());
    }
}
