package dev.stator.server.monitoring;

import com.sun.management.OperatingSystemMXBean;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.MonitorCall.RunningProcess;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.MetricSeries;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.router.metering.MetricHistory;
import dev.stator.router.metering.MetricHistory.Resolution;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.ProgramVersion;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.NodeStatus;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the last day of the metrics of this process and its nodes in memory, and answers the
 * routers that ask for them. One thread records; any thread may ask, and waits for no node.
 */
public final class MetricRecorder {
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Pattern RESIDENT_KIB = Pattern.compile("VmRSS:\\s*(\\d+) kB");

    private final OperatingSystemMXBean system =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final int processors = Runtime.getRuntime().availableProcessors();
    private final HealthMonitor health;
    private final Endpoint http;
    private final MemoryBudget memory;
    private final long startedNanos;
    private final MetricHistory processHistory = new MetricHistory();
    private final Map<String, MetricHistory> nodeHistories = new HashMap<>();
    private long recordedNanos = System.nanoTime();
    private long cpuNanos = system.getProcessCpuTime();

    /**
     * Creates a recorder.
     *
     * @param startedNanos when the server began to start
     */
    public MetricRecorder(
            HealthMonitor health, Endpoint http, MemoryBudget memory, long startedNanos) {
        this.health = health;
        this.http = http;
        this.memory = memory;
        this.startedNanos = startedNanos;
    }

    /**
     * Records one sample of the process and of its nodes.
     *
     * @param statuses the statuses of the nodes that answered in time
     */
    void record(List<NodeStatus> statuses, long second) {
        Map<String, Number> values = measureProcess();
        synchronized (this) {
            values.forEach((name, value) -> processHistory.add(name, second, value.doubleValue()));
        }
        for (NodeStatus node : statuses) {
            Map<String, Number> own = measure(node);
            synchronized (this) {
                MetricHistory history =
                        nodeHistories.computeIfAbsent(nameOf(node), _ -> new MetricHistory());
                own.forEach((name, value) ->
                        history.add(name, second, Math.max(0, value.doubleValue())));
            }
        }
    }

    private String nameOf(NodeStatus node) {
        return health.reachability().name(node.member().id());
    }

    private Map<String, Number> measureProcess() {
        Map<String, Number> values = new HashMap<>();
        long nowNanos = System.nanoTime();
        long usedNanos = system.getProcessCpuTime();
        double part = (double) (usedNanos - cpuNanos) / Math.max(1, nowNanos - recordedNanos);
        values.put("CPUUtilization", Math.clamp(100 * part / processors, 0, 100));
        recordedNanos = nowNanos;
        cpuNanos = usedNanos;
        Runtime runtime = Runtime.getRuntime();
        values.put("HeapUsedBytes", Math.max(0, runtime.totalMemory() - runtime.freeMemory()));
        values.put("HeapLimitBytes", runtime.maxMemory());
        residentBytes().ifPresent(bytes -> values.put("ResidentBytes", bytes));
        return values;
    }

    /** Returns the resident set size, which only Linux reports. */
    private static Optional<Long> residentBytes() {
        try {
            Matcher found =
                    RESIDENT_KIB.matcher(Files.readString(STATUS, StandardCharsets.ISO_8859_1));
            return found.find()
                    ? Optional.of(Long.parseLong(found.group(1)) << 10)
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private Map<String, Number> measure(NodeStatus node) {
        Map<String, Number> values = new HashMap<>();
        NodeUsage usage = node.member().usage();
        values.put("LoadPercent", usage.loadPercent());
        if (usage.diskBytes() > 0) {
            values.put("DiskFreeBytes", usage.freeBytes());
            values.put("DiskSizeBytes", usage.diskBytes());
            values.put("ChangeLogBytes", node.changes().bytes());
            values.put("BacklogBytes", node.backlogBytes());
            health.nodes().stream()
                    .filter(each -> each.nodeId().equals(node.member().id()))
                    .flatMap(each -> each.store().status().stream())
                    .forEach(store -> values.put("StoreBytes", store.fileBytes()));
        }
        values.put("Replicas", node.replicas().size());
        values.put("Leaders", node.count(ReplicaStatus::serves));
        values.put(
                "LeaderlessReplicas", node.count(each -> !health.reachability().hasLeader(each)));
        values.put(
                "UncommittedEntries",
                ProcessMetrics.entriesAfter(node, ReplicaStatus::committedLsn));
        values.put(
                "ReplicaLagEntries",
                node.replicas().stream()
                        .flatMap(replica -> replica.missingEntries().values().stream())
                        .mapToLong(Long::longValue)
                        .sum());
        return values;
    }

    public void answer(MonitorCall.AboutMetrics request, Consumer<AdminResponse> reply) {
        long uptimeSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos);
        switch (request) {
            case MonitorCall.DescribeNodeMetrics query ->
                    reply.accept(describe(query, uptimeSeconds));
            case MonitorCall.DescribeTableMetrics query ->
                    health.nodes().getFirst().meter().describe(query, uptimeSeconds, reply);
        }
    }

    private AdminResponse describe(MonitorCall.DescribeNodeMetrics query, long uptimeSeconds) {
        List<NodeRuntime> own = health.nodes();
        // A process with several nodes is the whole cluster, so it also answers for a node that it
        // could not start.
        boolean isOwn =
                health.reachability().nodes().get().nodes().stream()
                        .filter(node -> node.name().equals(query.nodeName()))
                        .anyMatch(node ->
                                memory.nodes() > 1 || node.node().equals(own.getFirst().nodeId()));
        if (!isOwn) {
            return new AdminResponse.NodeMetrics(Optional.empty(), List.of());
        }
        RunningProcess process =
                new RunningProcess(
                        http.toString(),
                        ProgramVersion.TEXT,
                        uptimeSeconds,
                        own.getFirst().featureLevel(),
                        processors,
                        memory.totalBytes(),
                        memory.nodes());
        return new AdminResponse.NodeMetrics(Optional.of(process), series(query));
    }

    private synchronized List<MetricSeries> series(MonitorCall.DescribeNodeMetrics query) {
        Resolution resolution = Resolution.reaching(query.seconds());
        long nowSecond = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
        List<MetricSeries> all = new ArrayList<>(processHistory.averages(resolution, nowSecond));
        all.addAll(
                nodeHistories
                        .getOrDefault(query.nodeName(), new MetricHistory())
                        .averages(resolution, nowSecond));
        return all;
    }
}
