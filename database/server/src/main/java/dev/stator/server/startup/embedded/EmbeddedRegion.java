package dev.stator.server.startup.embedded;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.server.accounts.Region;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.ClientListener;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.endpoint.heap.HeapGuard;
import dev.stator.server.faults.Faults;
import dev.stator.server.faults.LateExpiry;
import dev.stator.server.monitoring.HealthMonitor;
import dev.stator.server.monitoring.OutageMonitor;
import dev.stator.server.monitoring.ProcessMetrics;
import dev.stator.server.monitoring.Reachability;
import dev.stator.server.monitoring.availability.Diagnostics;
import dev.stator.server.monitoring.availability.ProcessMonitor;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.archive.ProcessArchive;
import dev.stator.server.roles.buckets.Buckets;
import dev.stator.server.roles.globaltables.RegionLinks;
import dev.stator.server.roles.globaltables.SiteFingerprint;
import dev.stator.server.roles.node.LocalTransport;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.ShardCount;
import dev.stator.server.roles.runtime.AccountClocks;
import dev.stator.server.roles.runtime.IndexProgress;
import dev.stator.server.roles.runtime.JobPorts;
import dev.stator.server.roles.runtime.KnownThrottling;
import dev.stator.server.roles.runtime.LoopHost;
import dev.stator.server.roles.runtime.LoopThread;
import dev.stator.server.roles.runtime.RouterCaches;
import dev.stator.server.roles.runtime.RouterClocks;
import dev.stator.server.roles.runtime.SharedClock;
import dev.stator.server.roles.triggers.FunctionCatalog;
import dev.stator.server.startup.background.BackgroundParts;
import dev.stator.server.startup.background.Monitors;
import dev.stator.server.startup.launch.StartException;
import dev.stator.storagenode.partition.MemoryState;
import io.netty.channel.DefaultEventLoop;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes in three zones, with their routers, consumers and alarms. If one node fails, the
 * others keep running. Its owner calls the steps of the start and of the stop in the order of their
 * declarations.
 */
final class EmbeddedRegion {
    /** The name in the history and the alarms of a process without regions. */
    private static final String NAME = "embedded";

    private final long startedNanos = System.nanoTime();
    private final RegionPlan plan;
    private final ProcessResources process;
    private final ZoneDirectories zones;
    private final ProcessArchive archive;
    private final KnownThrottling throttling;
    private final IndexProgress indexes = new IndexProgress();
    private final AccountClocks clocks = new AccountClocks();
    private final LocalTransport transport = new LocalTransport();
    private final DefaultEventLoop monitorLoop = new DefaultEventLoop();
    private final ProcessMonitor monitor;
    private final OutageMonitor outages;
    private final InitialCluster initialCluster;
    private final Routers routers;
    private final BackgroundParts background;
    private @Nullable EmbeddedNodes nodes;
    private @Nullable HealthMonitor health;
    private @Nullable Monitors monitors;

    /**
     * What the regions of a process share.
     *
     * @param heap empty unless the data is in memory
     */
    record ProcessResources(
            Settings settings,
            MemoryBudget memory,
            Optional<HeapGuard> heap,
            Optional<Buckets> buckets,
            SharedClock clock,
            Faults faults) {}

    /** Opens the directories. */
    EmbeddedRegion(RegionPlan plan, ProcessResources process)
            throws StartException, InterruptedException {
        this.plan = plan;
        this.process = process;
        FunctionCatalog functions = new FunctionCatalog(process.settings);
        monitor = new ProcessMonitor(plan.name().orElse(NAME), process.settings);
        outages = new OutageMonitor(monitor.measurements()::add);
        archive = ProcessArchive.ofEmbedded(process.settings, plan.data(), process.memory);
        throttling = new KnownThrottling(process.settings.get(Setting.THROTTLING));

        zones = new ZoneDirectories(plan.data());
        initialCluster = zones.open();
        routers =
                new Routers(
                        initialCluster.nodes().getFirst().node(),
                        initialCluster.nodes(),
                        plan.access(),
                        true,
                        this::sendFromRouter,
                        () -> RouterClocks.of(process.clock.get()),
                        throttling,
                        () -> FeatureLevel.HIGHEST,
                        process.memory);
        SiteFingerprint site =
                plan.data() instanceof DataLocation.Directory(Path root)
                        ? SiteFingerprint.ofDirectory(root)
                        : SiteFingerprint.unique();
        background =
                BackgroundParts.create(
                        routers,
                        new BackgroundParts.Environment(
                                Optional.empty(),
                                plan.access().regionName(),
                                site,
                                plan.remoteRegions(),
                                functions,
                                process.buckets,
                                process.memory,
                                () -> FeatureLevel.HIGHEST,
                                InstantSource.system(),
                                process.faults::duplicating));
        process.heap.ifPresent(routers::guard);
        process.faults.addRegion(
                plan.access().regionName(),
                new LateExpiry(clocks, monitorLoop, this::onClockMoved));
        transport.routeRoutersTo(routers);
    }

    private void sendFromRouter(Envelope envelope) {
        if (ProcessMonitor.handles(envelope)) {
            monitor.answer(envelope, transport);
        } else {
            transport.send(envelope);
        }
    }

    Routers routers() {
        return routers;
    }

    RegionLinks link() {
        return background.link();
    }

    /** Returns the current nodes. A restarted node replaces its predecessor. */
    List<NodeRuntime> nodes() {
        return Objects.requireNonNull(nodes).all();
    }

    private HealthMonitor health() {
        return Objects.requireNonNull(health);
    }

    /**
     * Starts the nodes, and creates their monitors.
     *
     * @param allStopped receives the reason when the last node has stopped permanently
     */
    void startNodes(ClientListener http, Consumer<String> allStopped)
            throws StartException, InterruptedException {
        nodes =
                new EmbeddedNodes(
                        zones,
                        initialCluster,
                        shared(http),
                        reason -> allStopped.accept(named(reason)));
        nodes.start();
        NodeList all = new NodeList(0, initialCluster.nodes());
        Reachability reachability =
                new Reachability(
                        () -> all,
                        id ->
                                nodes().stream()
                                        .anyMatch(node ->
                                                node.nodeId().equals(id) && node.isRunning()),
                        _ -> false);
        health =
                new HealthMonitor(
                        plan.name().map(name -> "the region " + name).orElse("this process"),
                        nodes(),
                        reachability,
                        (request, then) -> routers.administer(monitorLoop, request, then));
        var monitored =
                new Monitors.Monitored(
                        nodes(),
                        routers,
                        http,
                        background.all(),
                        Optional.of(archive),
                        process.memory,
                        _ -> {});
        monitors = new Monitors(monitor, health(), monitored);
    }

    /**
     * Returns what the nodes share. All routers are in this process, so they see a changed table as
     * soon as a MemDS node confirms it.
     */
    private EmbeddedNodes.SharedResources shared(ClientListener http) {
        int shards = ShardCount.ofEmbedded(Runtime.getRuntime().availableProcessors());
        return new EmbeddedNodes.SharedResources(
                transport,
                new RouterCaches(routers::tablesChanged, 0),
                indexes,
                clocks,
                nodeThreads(http.threads(), shards),
                shards,
                process.memory,
                () -> process.heap.map(HeapGuard::state).orElse(MemoryState.UNUSED),
                process.settings,
                archive,
                new JobPorts(routers.loads(monitorLoop), process.buckets),
                throttling,
                routers.meter());
    }

    /**
     * Returns the threads of the nodes. HTTP takes half of the processors. If that is a single
     * thread, it runs the nodes too.
     */
    private List<? extends LoopHost> nodeThreads(List<LoopHost> httpThreads, int shards) {
        List<? extends LoopHost> threads =
                httpThreads.size() == 1 ? httpThreads : LoopThread.forNodesOfOneProcess(shards);
        return threads.stream().map(thread -> thread.withClock(process.clock)).toList();
    }

    void awaitReadiness() throws InterruptedException {
        routers.awaitReadiness();
        Objects.requireNonNull(nodes).awaitLevel();
        health().start();
        // These start before the seed, which waits for its triggers and its replicas in other
        // regions.
        background.all().forEach(part -> part.start().run());
    }

    Region forAccounts() {
        return new Region(
                plan.access().regionName(),
                routers,
                monitorLoop,
                clocks,
                this::onClockMoved,
                monitor.alarms()::onAccountDropped);
    }

    private void onClockMoved(Set<TableId> tables) {
        nodes().forEach(node -> node.onClockMoved(tables));
    }

    /** Returns the file that records what a seed has loaded; empty in memory. */
    Optional<Path> seedProgressFile() {
        return plan.directory().map(path -> path.resolve("seed"));
    }

    boolean areIndexesCaughtUp() {
        return indexes.isCaughtUp();
    }

    void setDiagnostics(ProcessMetrics metrics) {
        monitor.setDiagnostics(new Diagnostics(process.settings, metrics::gather));
    }

    /**
     * Starts to measure availability and to raise alarms.
     *
     * @param index the region's index among those that share the listener
     */
    void startMonitor(ClientListener http, Endpoint bound, int index) {
        http.server().countInto(index, monitor.measurements());
        http.server().logSlowInto(index, monitor.slowRequests());
        outages.start(health(), _ -> false, false);
        Objects.requireNonNull(monitors).registerAlarms(bound, startedNanos, monitorLoop);
        monitor.start(
                new ProcessMonitor.MonitorContext(
                        plan.directory().map(path -> path.resolve(ProcessMonitor.DIRECTORY)),
                        0,
                        false,
                        List::of),
                initialCluster.clusterId(),
                process.settings.get(Setting.ALARM_WEBHOOKS),
                InstantSource.system());
    }

    void addMetrics(Scrape ofProcess) {
        Scrape all = plan.name().map(ofProcess::inRegion).orElse(ofProcess);
        Objects.requireNonNull(monitors).addTo(all, List.copyOf(zones.lost().keySet()));
    }

    List<String> warnings() {
        return zones.warnings().stream().map(this::named).toList();
    }

    private String named(String line) {
        return plan.name().map(name -> name + ": ").orElse("") + line;
    }

    /**
     * Stops the parts that send their own requests, while the routers and the other regions still
     * work.
     */
    void stopConsumers() {
        outages.close();
        if (!process.settings.get(Setting.IN_MEMORY)) {
            background.all().forEach(part -> part.drain().run());
        }
        background.all().forEach(part -> part.stop().run());
        Optional.ofNullable(health).ifPresent(HealthMonitor::close);
        monitorLoop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
    }

    void stopNodes() {
        monitor.close();
        if (nodes != null) {
            nodes.close();
        } else {
            zones.files().values().forEach(ZoneDirectories::closeQuietly);
        }
    }
}
