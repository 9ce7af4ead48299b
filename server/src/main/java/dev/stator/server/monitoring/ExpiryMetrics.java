package dev.stator.server.monitoring;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.partition.ExpiredItems;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.server.node.NodeStatus;
import dev.stator.server.runtime.ProcessMeter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Metrics of how far tables are behind with deleting expired items. */
final class ExpiryMetrics {
    private ExpiryMetrics() {}

    /** The expired items in those partitions of a table that this process leads. */
    private record Backlog(TableDescriptor table, long items, long oldestSeconds) {
        Backlog with(ExpiredItems more) {
            long oldest =
                    oldestSeconds == 0 || more.oldestSeconds() == 0
                            ? oldestSeconds + more.oldestSeconds()
                            : Math.min(oldestSeconds, more.oldestSeconds());
            return new Backlog(table, items + more.count(), oldest);
        }

        Labels labels() {
            return Labels.of("account", table.accountId(), "table", table.name());
        }

        double ageSeconds(long nowMillis) {
            long nowSeconds = TimeUnit.MILLISECONDS.toSeconds(nowMillis);
            return oldestSeconds == 0 ? 0 : Math.max(0, nowSeconds - oldestSeconds);
        }
    }

    static void addTo(MetricSnapshots.Builder all, List<NodeStatus> nodes, ProcessMeter meter) {
        CounterSnapshot.Builder deleted =
                CounterSnapshot.builder()
                        .name("stator_table_expired_items")
                        .help(
                                "Items that leaders in this process have deleted for their time to live.");
        GaugeSnapshot.Builder items =
                GaugeSnapshot.builder()
                        .name("stator_expired_items")
                        .help("Items whose time to live has passed and that are still there.");
        GaugeSnapshot.Builder age =
                GaugeSnapshot.builder()
                        .name("stator_expired_items_age_seconds")
                        .help("For how long the first of these items has been expired.");
        long nowMillis = System.currentTimeMillis();
        for (Backlog backlog : backlogs(nodes)) {
            items.dataPoint(point((double) backlog.items(), backlog.labels()));
            deleted.dataPoint(
                    TableMetrics.count(
                            (double) meter.expiredItems(backlog.table().id()), backlog.labels()));
            age.dataPoint(point(backlog.ageSeconds(nowMillis), backlog.labels()));
        }
        all.metricSnapshot(items.build());
        all.metricSnapshot(age.build());
        all.metricSnapshot(deleted.build());
    }

    private static List<Backlog> backlogs(List<NodeStatus> nodes) {
        Map<String, Backlog> tables = new TreeMap<>();
        Map<Long, String> groups = new HashMap<>();
        for (NodeStatus node : nodes) {
            for (TableDescriptor table : node.tables()) {
                if (NodeStatus.expiresItems(table)) {
                    String id = table.id().toString();
                    tables.putIfAbsent(id, new Backlog(table, 0, 0));
                    for (PartitionDescriptor partition : table.partitions()) {
                        groups.put(partition.groupId(), id);
                    }
                }
            }
        }
        for (NodeStatus node : nodes) {
            for (ReplicaStatus replica : node.replicas()) {
                String table = groups.get(replica.group().value());
                if (table != null) {
                    tables.computeIfPresent(table, (_, backlog) -> backlog.with(replica.expired()));
                }
            }
        }
        return List.copyOf(tables.values());
    }

    private static GaugeDataPointSnapshot point(double value, Labels labels) {
        return GaugeDataPointSnapshot.builder().value(value).labels(labels).build();
    }
}
