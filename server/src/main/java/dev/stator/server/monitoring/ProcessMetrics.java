package dev.stator.server.monitoring;

import dev.stator.core.changes.Propagator.Lag;
import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.wire.NodeRole;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.frontend.ClientListener;
import dev.stator.server.launch.StartException;
import dev.stator.server.launch.StartFailures;
import dev.stator.server.metrics.JvmMetrics;
import dev.stator.server.metrics.MetricsEndpoint;
import dev.stator.server.metrics.RequestMeter;
import dev.stator.server.node.NodeRuntime;
import dev.stator.server.node.NodeStatus;
import dev.stator.server.runtime.ProcessMeter;
import dev.stator.storage.changelog.ChangeLogStatus;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * Gathers the metrics of this process for each scrape. Shards and MemDS answer between their other
 * tasks. Only the leaders of a table's partitions know the lag of its indexes, so each process
 * reports the lag of the partitions that it leads.
 */
public final class ProcessMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private final ClientListener http;
    private final List<NodeRuntime> nodes;
    private final HealthWatch watch;
    private final List<String> lostZones;
    private final Consumer<MetricSnapshots.Builder> others;

    private ProcessMetrics(
            ClientListener http,
            HealthWatch watch,
            List<String> lostZones,
            Consumer<MetricSnapshots.Builder> others) {
        this.http = http;
        this.nodes = watch.nodes();
        this.watch = watch;
        this.lostZones = lostZones;
        this.others = others;
    }

    /**
     * @param watch supplies the current nodes, which change when a node restarts
     * @param lostZones the zones that have no node because their directories are lost
     * @param others adds the metrics that only some kinds of process have
     */
    public static MetricsEndpoint listen(
            Endpoint endpoint,
            ClientListener http,
            HealthWatch watch,
            List<String> lostZones,
            Consumer<MetricSnapshots.Builder> others)
            throws StartException {
        try {
            return MetricsEndpoint.start(
                    endpoint.resolve(),
                    http.access().browserHosts(endpoint),
                    new ProcessMetrics(http, watch, lostZones, others)::gather);
        } catch (IOException e) {
            throw StartFailures.ofListening(endpoint, e);
        }
    }

    private MetricSnapshots gather() {
        List<NodeStatus> told = nodes.stream().flatMap(node -> node.status().stream()).toList();
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        all.metricSnapshot(RequestMeter.snapshot(http.server().meters()));
        OverloadMetrics.addTo(all, http.server(), nodes);
        all.metricSnapshot(
                gauge("stator_connections", "Open connections of clients.")
                        .dataPoint(point(http.openConnections(), Labels.EMPTY))
                        .build());
        all.metricSnapshot(running());
        all.metricSnapshot(levels());
        addReplicas(all, told);
        all.metricSnapshot(memDsQuestions(told));
        addChangeLogs(all, told);
        addIndexes(all, told);
        ProcessMeter meter = nodes.getFirst().meter();
        ExpiryMetrics.addTo(all, told, meter);
        TableMetrics.addTo(all, told, meter, nodes.getFirst().throttling());
        TimestampMetrics.addTo(all, told);
        MemberMetrics.addTo(all, told, watch.hearing());
        HealthMetrics.addTo(all, told, watch);
        others.accept(all);
        JvmMetrics.addTo(all);
        return all.build();
    }

    private GaugeSnapshot running() {
        GaugeSnapshot.Builder gauge =
                gauge(
                        "stator_node_running",
                        "1 for a node that takes part; 0 for one that has stopped, or whose"
                                + " directory is lost.");
        for (NodeRuntime node : nodes) {
            gauge.dataPoint(point(node.isRunning() ? 1 : 0, Labels.of("node", node.name())));
        }
        lostZones.forEach(zone -> gauge.dataPoint(point(0, Labels.of("node", "node-" + zone))));
        return gauge.build();
    }

    private GaugeSnapshot levels() {
        GaugeSnapshot.Builder gauge =
                gauge(
                        "stator_feature_level",
                        "The feature level of the cluster that a node knows to be in force.");
        for (NodeRuntime node : nodes) {
            gauge.dataPoint(point(node.featureLevel(), Labels.of("node", node.name())));
        }
        return gauge.build();
    }

    /** Returns the metric of a node's roles, by which dashboards tell nodes apart. */
    public static GaugeSnapshot roles(NodeEntry node) {
        GaugeSnapshot.Builder gauge = gauge("stator_node_role", "1 for each role that a node has.");
        for (NodeRole role : node.roles().roles()) {
            gauge.dataPoint(point(1, Labels.of("node", node.name(), "role", role.word())));
        }
        return gauge.build();
    }

    static void addReplicas(MetricSnapshots.Builder all, List<NodeStatus> nodes) {
        all.metricSnapshot(
                perNode("stator_replicas", "Replicas of partitions on a node.", nodes, _ -> 1));
        all.metricSnapshot(
                perNode(
                        "stator_groups_led",
                        "Replication groups that a node leads, with a lease.",
                        nodes,
                        replica -> replica.serves() ? 1 : 0));
        all.metricSnapshot(
                perNode(
                        "stator_replicas_stopped",
                        "Replicas that cannot go on by themselves; the log says why.",
                        nodes,
                        replica -> replica.stopped() ? 1 : 0));
        all.metricSnapshot(
                perNode(
                        "stator_log_entries_kept",
                        "Entries of the groups' logs that are not cut yet.",
                        nodes,
                        replica -> replica.lastLsn() - replica.baseLsn()));
        all.metricSnapshot(
                perNode(
                        "stator_log_entries_uncommitted",
                        "Entries of the groups' logs that a node does not know to be committed.",
                        nodes,
                        replica -> replica.lastLsn() - replica.committedLsn()));
        all.metricSnapshot(snapshots(nodes));
    }

    private static CounterSnapshot memDsQuestions(List<NodeStatus> nodes) {
        CounterSnapshot.Builder counter =
                CounterSnapshot.builder()
                        .name("stator_memds_lookups")
                        .help("Tables and partitions that routers have asked a MemDS node for.");
        for (NodeStatus node : nodes) {
            counter.dataPoint(
                    CounterDataPointSnapshot.builder()
                            .value((double) node.memDsQuestions())
                            .labels(Labels.of("node", node.name()))
                            .build());
        }
        return counter.build();
    }

    private static CounterSnapshot snapshots(List<NodeStatus> nodes) {
        CounterSnapshot.Builder counter =
                CounterSnapshot.builder()
                        .name("stator_snapshot_received_bytes")
                        .help("Keys and values that snapshots have brought to a node.");
        for (NodeStatus node : nodes) {
            counter.dataPoint(
                    CounterDataPointSnapshot.builder()
                            .value((double) node.snapshotBytes())
                            .labels(Labels.of("node", node.name()))
                            .build());
        }
        return counter.build();
    }

    private static GaugeSnapshot perNode(
            String name, String help, List<NodeStatus> nodes, ToLongFunction<ReplicaStatus> of) {
        GaugeSnapshot.Builder gauge = gauge(name, help);
        for (NodeStatus node : nodes) {
            long sum = node.replicas().stream().mapToLong(of).sum();
            gauge.dataPoint(point((double) sum, Labels.of("node", node.name())));
        }
        return gauge.build();
    }

    private static void addChangeLogs(MetricSnapshots.Builder all, List<NodeStatus> nodes) {
        long nowMillis = System.currentTimeMillis();
        all.metricSnapshot(
                ofChangeLogs(
                        "stator_change_log_bytes",
                        "What a node keeps on disk of the changes of its partitions.",
                        nodes,
                        ChangeLogStatus::bytes));
        all.metricSnapshot(
                ofChangeLogs(
                        "stator_change_log_files",
                        "Files of the change log.",
                        nodes,
                        ChangeLogStatus::files));
        all.metricSnapshot(
                ofChangeLogs(
                        "stator_change_log_age_seconds",
                        "The age of the oldest change that is kept; 0 where there is none.",
                        nodes,
                        log -> (nowMillis - log.oldestMillis().orElse(nowMillis)) / 1000));
        all.metricSnapshot(
                ofChangeLogs(
                        "stator_change_log_files_over_budget",
                        "Files of the change log that were deleted before their time, since the"
                                + " node was started.",
                        nodes,
                        ChangeLogStatus::filesOverBudget));
        GaugeSnapshot.Builder backlog =
                gauge("stator_backlog_bytes", "What a node keeps on disk for members that lag.");
        for (NodeStatus node : nodes) {
            backlog.dataPoint(point((double) node.backlogBytes(), Labels.of("node", node.name())));
        }
        all.metricSnapshot(backlog.build());
    }

    private static GaugeSnapshot ofChangeLogs(
            String name, String help, List<NodeStatus> nodes, ToLongFunction<ChangeLogStatus> of) {
        GaugeSnapshot.Builder gauge = gauge(name, help);
        for (NodeStatus node : nodes) {
            double value = of.applyAsLong(node.changes());
            gauge.dataPoint(point(value, Labels.of("node", node.name())));
        }
        return gauge.build();
    }

    private static void addIndexes(MetricSnapshots.Builder all, List<NodeStatus> nodes) {
        Map<TableId, List<Lag>> lags = new TreeMap<>();
        Map<TableId, Labels> names = new TreeMap<>();
        for (NodeStatus node : nodes) {
            for (ReplicaStatus replica : node.replicas()) {
                replica.indexLags()
                        .forEach((index, lag) ->
                                lags.computeIfAbsent(index, _ -> new ArrayList<>()).add(lag));
            }
            node.tables().stream()
                    .filter(table -> !CanaryAccount.owns(table))
                    .forEach(table -> name(table, names));
        }
        lags.keySet().retainAll(names.keySet());
        all.metricSnapshot(
                perIndex(
                        "stator_index_lag_bytes",
                        "Changes of the table that a global secondary index has not taken yet.",
                        lags,
                        names,
                        each -> each.stream().mapToLong(Lag::bytes).sum()));
        all.metricSnapshot(
                perIndex(
                        "stator_index_lag_seconds",
                        "A global secondary index has all changes that are older than this.",
                        lags,
                        names,
                        each ->
                                each.stream().mapToLong(Lag::nanos).max().orElse(0)
                                        / NANOS_PER_SECOND));
        all.metricSnapshot(
                perIndex(
                        "stator_index_repairs",
                        "Partitions that repair a global secondary index from their items.",
                        lags,
                        names,
                        each -> each.stream().filter(Lag::repairs).count()));
    }

    private static void name(TableDescriptor table, Map<TableId, Labels> names) {
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            names.put(
                    index.placement().id(),
                    Labels.of(
                            "account",
                            table.accountId(),
                            "table",
                            table.name(),
                            "index",
                            index.name()));
        }
    }

    private static GaugeSnapshot perIndex(
            String name,
            String help,
            Map<TableId, List<Lag>> lags,
            Map<TableId, Labels> names,
            ToDoubleFunction<List<Lag>> of) {
        GaugeSnapshot.Builder gauge = gauge(name, help);
        lags.forEach((index, each) ->
                gauge.dataPoint(
                        point(of.applyAsDouble(each), names.getOrDefault(index, Labels.EMPTY))));
        return gauge.build();
    }

    static GaugeSnapshot.Builder gauge(String name, String help) {
        return GaugeSnapshot.builder().name(name).help(help);
    }

    static GaugeDataPointSnapshot point(double value, Labels labels) {
        return GaugeDataPointSnapshot.builder().value(value).labels(labels).build();
    }
}
