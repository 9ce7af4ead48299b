package dev.stator.server.monitoring;

import dev.stator.model.table.TableDescriptor;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeStatus;
import dev.stator.server.roles.runtime.ProcessMeter;
import dev.stator.storagenode.partition.ExpiredItems;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Metrics of how far tables are behind with deleting expired items. */
final class ExpiryMetrics {
    private ExpiryMetrics() {}

    /** The expired items in those partitions of a table that this process leads. */
    private record ExpiryBacklog(TableDescriptor table, long items, long oldestSeconds) {
        ExpiryBacklog with(ExpiredItems more) {
            long oldest =
                    oldestSeconds == 0 || more.oldestSeconds() == 0
                            ? oldestSeconds + more.oldestSeconds()
                            : Math.min(oldestSeconds, more.oldestSeconds());
            return new ExpiryBacklog(table, items + more.count(), oldest);
        }

        double ageSeconds(long nowMillis) {
            long nowSeconds = TimeUnit.MILLISECONDS.toSeconds(nowMillis);
            return oldestSeconds == 0 ? 0 : Math.max(0, nowSeconds - oldestSeconds);
        }
    }

    static void addTo(
            Scrape all,
            List<NodeStatus> nodes,
            Collection<TableDescriptor> tables,
            ProcessMeter meter) {
        long nowMillis = System.currentTimeMillis();
        for (ExpiryBacklog backlog : backlogs(nodes, tables)) {
            TableDescriptor table = backlog.table();
            String[] labels = {table.accountId(), table.name()};
            all.add(Metric.EXPIRED_ITEMS, backlog.items(), labels);
            all.add(Metric.EXPIRED_ITEMS_AGE_SECONDS, backlog.ageSeconds(nowMillis), labels);
            all.add(Metric.TABLE_EXPIRED_ITEMS, meter.expiredItems(table.id()), labels);
        }
    }

    private static Collection<ExpiryBacklog> backlogs(
            List<NodeStatus> nodes, Collection<TableDescriptor> tables) {
        Map<Long, ExpiryBacklog> backlogs = new TreeMap<>();
        for (TableDescriptor table : tables) {
            var timeToLive = table.settings().timeToLive();
            if (timeToLive != null && timeToLive.enabled()) {
                backlogs.put(table.id().value(), new ExpiryBacklog(table, 0, 0));
            }
        }
        for (NodeStatus node : nodes) {
            for (ReplicaStatus replica : node.replicas()) {
                backlogs.computeIfPresent(
                        replica.origin().tableId(),
                        (_, backlog) -> backlog.with(replica.expired()));
            }
        }
        return backlogs.values();
    }
}
