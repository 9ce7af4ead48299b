package dev.stator.server.monitoring;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.SystemAccount;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.router.metering.MeterReading;
import dev.stator.router.metering.MeteredResource;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.endpoint.ClientListener;
import dev.stator.server.monitoring.metrics.JvmMetrics;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.MetricsEndpoint;
import dev.stator.server.monitoring.metrics.RequestMeter;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.NodeStatus;
import dev.stator.server.roles.runtime.ProcessMeter;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.storageengine.changelog.ChangeLogStatus;
import dev.stator.storagenode.indexes.FeedSender.Lag;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Gathers the metrics of this process for each scrape. Shards and MemDS answer between their other
 * tasks. Only the leaders of a table's partitions know the lag of its indexes, so each process
 * reports the lag of the partitions that it leads.
 */
public final class ProcessMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    /** How many tables a scrape reads beside those that this process leads or has served. */
    static final int OTHER_TABLES_MAX = 10_000;

    private final ClientListener http;
    private final Consumer<Scrape> otherMetrics;

    /**
     * Creates the metrics of a process.
     *
     * @param otherMetrics adds the metrics {@linkplain #addNodes of the nodes}, and those that only
     *     some kinds of process have
     */
    public ProcessMetrics(ClientListener http, Consumer<Scrape> otherMetrics) {
        this.http = http;
        this.otherMetrics = otherMetrics;
    }

    public MetricsEndpoint listen(Endpoint endpoint) throws StartException {
        try {
            return MetricsEndpoint.start(
                    endpoint.resolve(), http.access().hostsAt(endpoint), this::gather);
        } catch (IOException e) {
            throw StartFailures.ofListening(endpoint, e);
        }
    }

    /** Gathers all metrics, for one caller at a time. */
    public synchronized Scrape gather() {

        Scrape all = new Scrape();
        RequestMeter.addTo(all, http.server().meters());
        OverloadMetrics.addTo(all, http.server());
        all.add(Metric.CONNECTIONS, http.openConnections());
        http.audit().addTo(all);
        otherMetrics.accept(all);
        JvmMetrics.addTo(all);
        return all;
    }

    /**
     * Adds the metrics of one cluster's nodes in this process.
     *
     * @param health supplies the current nodes, which change when a node restarts
     * @param lostZones the zones that have no node because their directories are lost
     */
    public static void addNodes(Scrape all, HealthMonitor health, List<String> lostZones) {
        List<NodeRuntime> nodes = health.nodes();
        List<NodeStatus> statuses = nodes.stream().flatMap(node -> node.status().stream()).toList();
        OverloadMetrics.addTo(all, nodes);
        for (NodeRuntime node : nodes) {
            all.add(Metric.NODE_RUNNING, node.isRunning(), node.name());
        }
        health.upgrade().addTo(all);
        lostZones.forEach(zone -> all.add(Metric.NODE_RUNNING, false, "node-" + zone));
        statuses.forEach(node -> all.add(Metric.MEMDS_LOOKUPS, node.memDsLookups(), node.name()));
        addReplicas(all, statuses);
        addChangeLogs(all, statuses);
        ProcessMeter meter = nodes.getFirst().meter();
        List<MeterReading> totals = meter.totals();
        Map<TableId, TableDescriptor> tables = new TreeMap<>();
        Function<MemDs, List<TableDescriptor>> read =
                shownTables(
                        ownTables(statuses, meter),
                        totals.stream().map(MeterReading::resource).toList());
        nodes.stream()
                .flatMap(node -> node.readMemDs(read).stream().flatMap(List::stream))
                .forEach(table -> tables.put(table.id(), table));
        addIndexes(all, statuses, tables.values());
        ExpiryMetrics.addTo(all, statuses, tables.values(), meter);
        TableMetrics.addTo(all, tables.values(), totals, meter, nodes.getFirst().throttling());
        TimestampMetrics.addTo(all, statuses, tables);
        MemberMetrics.addTo(all, statuses, health.reachability());
        HealthMetrics.addTo(all, statuses, health);
    }

    /** Returns the tables that this process leads, or of which it has deleted expired items. */
    static List<TableId> ownTables(List<NodeStatus> nodes, ProcessMeter meter) {
        Stream<TableId> led =
                nodes.stream()
                        .flatMap(node -> node.replicas().stream())
                        .filter(ReplicaStatus::leads)
                        .map(replica -> new TableId(replica.origin().tableId()));
        return Stream.concat(led, meter.expiringTables().stream()).distinct().toList();
    }

    /** Selects the tables that this process leads or has served, and the oldest other ones. */
    static Function<MemDs, List<TableDescriptor>> shownTables(
            List<TableId> own, List<MeteredResource> served) {
        return memDs -> {
            List<TableDescriptor> shown = new ArrayList<>(memDs.firstHeaders(OTHER_TABLES_MAX));
            own.forEach(table -> memDs.header(table).ifPresent(shown::add));
            served.forEach(
                    used -> memDs.header(used.accountId(), used.table()).ifPresent(shown::add));
            return shown;
        };
    }

    /** Adds a node's roles, by which dashboards tell nodes apart. */
    public static void addRoles(Scrape all, NodeEntry node) {
        node.roles()
                .roles()
                .forEach(role -> all.add(Metric.NODE_ROLE, 1, node.name(), role.word()));
    }

    static void addReplicas(Scrape all, List<NodeStatus> nodes) {
        for (NodeStatus node : nodes) {
            String name = node.name();
            all.add(Metric.REPLICAS, node.replicas().size(), name);
            all.add(Metric.GROUPS_LED, node.count(ReplicaStatus::serves), name);
            all.add(Metric.REPLICAS_STOPPED, node.count(ReplicaStatus::stopped), name);
            all.add(Metric.LOG_ENTRIES_KEPT, entriesAfter(node, ReplicaStatus::baseLsn), name);
            all.add(
                    Metric.LOG_ENTRIES_UNCOMMITTED,
                    entriesAfter(node, ReplicaStatus::committedLsn),
                    name);
            all.add(Metric.SNAPSHOT_RECEIVED_BYTES, node.snapshotBytes(), name);
        }
    }

    static long entriesAfter(NodeStatus node, ToLongFunction<ReplicaStatus> lsn) {
        return node.replicas().stream()
                .mapToLong(replica -> replica.lastLsn() - lsn.applyAsLong(replica))
                .sum();
    }

    private static void addChangeLogs(Scrape all, List<NodeStatus> nodes) {
        long nowMillis = System.currentTimeMillis();
        for (NodeStatus node : nodes) {
            ChangeLogStatus log = node.changes();
            long ageMillis = nowMillis - log.oldestMillis().orElse(nowMillis);
            all.add(Metric.CHANGE_LOG_BYTES, log.bytes(), node.name());
            all.add(Metric.CHANGE_LOG_FILES, log.files(), node.name());
            all.add(Metric.CHANGE_LOG_AGE_SECONDS, ageMillis / 1000, node.name());
            all.add(Metric.CHANGE_LOG_FILES_OVER_BUDGET, log.filesOverBudget(), node.name());
            all.add(Metric.BACKLOG_BYTES, node.backlogBytes(), node.name());
        }
    }

    private static void addIndexes(
            Scrape all, List<NodeStatus> nodes, Collection<TableDescriptor> tables) {
        Map<TableId, List<Lag>> lags = new TreeMap<>();
        Map<TableId, String[]> names = new TreeMap<>();
        for (NodeStatus node : nodes) {
            for (ReplicaStatus replica : node.replicas()) {
                replica.indexLags()
                        .forEach((index, lag) ->
                                lags.computeIfAbsent(index, _ -> new ArrayList<>()).add(lag));
            }
        }
        tables.stream()
                .filter(table -> !CanaryAccount.owns(table))
                .filter(table -> !SystemAccount.isConsumersTable(table))
                .forEach(table -> name(table, names));
        lags.forEach((index, each) -> {
            String[] labels = names.get(index);
            if (labels != null) {
                long nanos = each.stream().mapToLong(Lag::nanos).max().orElse(0);
                all.add(Metric.INDEX_LAG_SECONDS, nanos / NANOS_PER_SECOND, labels);
                all.add(Metric.INDEX_LAG_BYTES, each.stream().mapToLong(Lag::bytes).sum(), labels);
                all.add(
                        Metric.INDEX_REPAIRS,
                        each.stream().filter(Lag::isRepairing).count(),
                        labels);
            }
        });
    }

    private static void name(TableDescriptor table, Map<TableId, String[]> names) {
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            names.put(
                    index.placement().id(),
                    new String[] {table.accountId(), table.name(), index.name()});
        }
    }
}
