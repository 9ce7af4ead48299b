package dev.stator.server.monitoring;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.partition.ExpiredItems;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.server.metrics.Metric;
import dev.stator.server.metrics.Scrape;
import dev.stator.server.node.NodeStatus;
import dev.stator.server.runtime.ProcessMeter;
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

        double ageSeconds(long nowMillis) {
            long nowSeconds = TimeUnit.MILLISECONDS.toSeconds(nowMillis);
            return oldestSeconds == 0 ? 0 : Math.max(0, nowSeconds - oldestSeconds);
        }
    }

    static void addTo(Scrape all, List<NodeStatus> nodes, ProcessMeter meter) {
        long nowMillis = System.currentTimeMillis();
        for (Backlog backlog : backlogs(nodes)) {
            TableDescriptor table = backlog.table();
            String[] labels = {table.accountId(), table.name()};
            all.add(Metric.EXPIRED_ITEMS, backlog.items(), labels);
            all.add(Metric.EXPIRED_ITEMS_AGE_SECONDS, backlog.ageSeconds(nowMillis), labels);
            all.add(Metric.TABLE_EXPIRED_ITEMS, meter.expiredItems(table.id()), labels);
        }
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
}
