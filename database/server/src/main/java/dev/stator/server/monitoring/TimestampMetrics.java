package dev.stator.server.monitoring;

import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeStatus;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;
import java.util.Map;

/** Metrics of the partitions whose timestamps are in the future because a clock was wrong. */
final class TimestampMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;

    private TimestampMetrics() {}

    static void addTo(Scrape all, List<NodeStatus> nodes, Map<TableId, TableDescriptor> tables) {
        for (NodeStatus node : nodes) {
            for (ReplicaStatus replica : node.replicas()) {
                if (replica.leads()
                        && replica.timestampsAheadMillis() > 0
                        && !replica.group().equals(GroupId.SYSTEM)) {
                    // A node without the role memds does not know the names of tables.
                    TableDescriptor table = tables.get(new TableId(replica.origin().tableId()));
                    all.add(
                            Metric.PARTITION_TIMESTAMPS_AHEAD_SECONDS,
                            replica.timestampsAheadMillis() / MILLIS_PER_SECOND,
                            node.name(),
                            Long.toString(replica.group().value()),
                            table == null ? "" : table.accountId(),
                            table == null ? "" : table.name());
                }
            }
        }
    }
}
