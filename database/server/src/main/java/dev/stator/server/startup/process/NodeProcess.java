package dev.stator.server.startup.process;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.join.ClusterEntry;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.NodeId;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.endpoint.AccessKeys;
import dev.stator.server.endpoint.ClientListener;
import dev.stator.server.monitoring.HealthMonitor;
import dev.stator.server.monitoring.OutageMonitor;
import dev.stator.server.monitoring.ProcessMetrics;
import dev.stator.server.monitoring.availability.Diagnostics;
import dev.stator.server.monitoring.availability.ProcessMonitor;
import dev.stator.server.monitoring.canary.Canaries;
import dev.stator.server.monitoring.metrics.MetricsEndpoint;
import dev.stator.server.network.rpc.HandshakeSender;
import dev.stator.server.network.rpc.RpcMetrics;
import dev.stator.server.network.rpc.RpcServer;
import dev.stator.server.network.rpc.RpcTransport;
import dev.stator.server.network.rpc.WallClocks;
import dev.stator.server.roles.globaltables.RegionLinks;
import dev.stator.server.roles.globaltables.SiteFingerprint;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.ShardCount;
import dev.stator.server.roles.runtime.MonotonicClock;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.signature.CanaryKey;
import dev.stator.server.security.sts.IssuerKeys;
import dev.stator.server.startup.background.BackgroundPart;
import dev.stator.server.startup.background.BackgroundParts;
import dev.stator.server.startup.background.Monitors;
import dev.stator.server.startup.directory.DataDirectory;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.join.NodeStart;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.storageengine.store.RocksPartitionStore;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the parts of {@code stator node} in order, and stops them in reverse order.
 *
 * <p>The process locks its directory, listens for other nodes, and waits until it belongs to a
 * cluster. It then starts its roles, which {@link ClusterMember} connects, and after them the
 * client port, the monitors and the {@link BackgroundParts}.
 *
 * <p>Each step pushes what it has started onto one stack. So a start that fails at any step closes
 * what it has started so far, in the same way as a stop.
 */
final class NodeProcess implements RunningServer {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

    private record ServedPorts(ClientListener http, Optional<MetricsEndpoint> metrics) {}

    private final long startedNanos = System.nanoTime();
    private final NodeConfig config;
    private final Settings settings;
    private final NodeResources resources;
    private final int processors;
    private final NodeSecurity security;
    private final WallClocks clocks;
    private final ProcessMonitor monitor;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile Optional<String> stopReason = Optional.empty();
    private final FailureDetector failureDetector;

    /**
     * Is notified of each node that goes down. It does nothing until this node belongs to a
     * cluster.
     */
    private volatile Consumer<NodeId> onNodeDown = _ -> {};

    /** The started parts, which are closed in reverse order. */
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    /**
     * Holds the directory while its start can be undone: until another node may know this
     * incarnation.
     */
    private Optional<DataDirectory> restorable = Optional.empty();

    /** Whether a version that keeps no history could open the directory before this incarnation. */
    private boolean mayFollowOlderVersion;

    /**
     * The key of canary calls. It exists even if this node runs no canaries, so that such calls are
     * never treated as a client's.
     */
    private final CanaryKey canaryKey = CanaryKey.random();

    private final ServedPorts ports;

    NodeProcess(NodeConfig config, int processors) throws StartException, InterruptedException {
        this(
                config,
                processors,
                new WallClocks(System::currentTimeMillis, MonotonicClock.ofAnyThread()));
    }

    NodeProcess(NodeConfig config, int processors, WallClocks clocks)
            throws StartException, InterruptedException {
        this.clocks = clocks;
        this.processors = processors;
        this.resources = NodeResources.of(config);
        this.config = config;
        this.settings = config.settings();
        this.monitor = resources.monitor();
        this.failureDetector =
                new FailureDetector(
                        other -> onNodeDown.accept(other), monitor.alarms()::onFailover);
        this.security = NodeSecurity.start(config);
        parts.push(security);
        try {
            this.ports = start();
        } catch (IOException e) {
            StartException failure = StartFailures.ofNodeDirectory(config.self().dataDir(), e);
            restorable.ifPresent(directory -> directory.restore(false));
            close();
            throw failure;
        } catch (StartException | InterruptedException | RuntimeException e) {
            restorable.ifPresent(directory -> directory.restore(e instanceof StartException));
            close();
            throw e;
        }
    }

    private ServedPorts start() throws StartException, IOException, InterruptedException {
        DataDirectory directory = lockDirectory();
        NodeThreads threads = startThreads();
        MultiThreadIoEventLoopGroup group = threads.rpc();
        RpcServer rpc = listenForNodes(group);
        parts.push(rpc);
        StartFailures.checkListeners(
                config.self().http(), config.access(), settings.get(Setting.METRICS));
        NodeStart entry =
                new NodeStart(config, directory, rpc, new HandshakeSender(group, security.tls()));
        NodeFiles files = entry.openFiles();
        parts.push(files);
        mayFollowOlderVersion =
                files.featureLevel() < FeatureLevel.MONITOR && files.lastGroupLost().isEmpty();
        security.tls().ifPresent(tls -> tls.levelInForce(files.featureLevel()));
        return run(entry, files, rpc, threads);
    }

    private DataDirectory lockDirectory() throws IOException {
        if (config.self().roles().hostReplicas()) {
            RocksPartitionStore.loadNativeLibrary();
        }
        DataDirectory directory = DataDirectory.lock(config.self().dataDir());
        parts.push(directory);
        restorable = Optional.of(directory);
        Optional<NodeIdentity> identity = directory.identityFiles().identity();
        security.tls().ifPresent(tls -> identity.ifPresent(own -> tls.levelInForce(own.level())));
        return directory;
    }

    private NodeThreads startThreads() {
        NodeThreads threads = new NodeThreads(config.name(), processors);
        parts.push(threads);
        threads.rpc()
                .scheduleWithFixedDelay(
                        () -> failureDetector.tick(System.nanoTime()),
                        FailureDetector.TICK_MILLIS,
                        FailureDetector.TICK_MILLIS,
                        TimeUnit.MILLISECONDS);
        return threads;
    }

    private RpcTransport.Io io(MultiThreadIoEventLoopGroup group) {
        return new RpcTransport.Io(
                group, security.tls(), clocks, resources.memory().outgoingBytes());
    }

    private RpcServer listenForNodes(MultiThreadIoEventLoopGroup group) throws StartException {
        try {
            return new RpcServer(config.self().rpc().resolve(), io(group));
        } catch (IOException e) {
            throw StartFailures.ofListening(config.self().rpc(), e);
        }
    }

    /** Waits until the node belongs to a cluster, and starts everything that needs one. */
    private ServedPorts run(NodeStart entry, NodeFiles files, RpcServer rpc, NodeThreads threads)
            throws StartException, IOException, InterruptedException {
        ClusterEntry.Entered entered = entry.enter(files, ShardCount.offered(config, processors));
        security.tls().ifPresent(tls -> tls.setNames(entered.nodes()::nameOf));
        var network = new ClusterMember.Connectivity(rpc, io(threads.rpc()), failureDetector);
        var member = new ClusterMember(resources, network, files, entered, this::stop);
        onNodeDown = member::linkLost;
        Optional<BackgroundParts> routerParts = createBackgroundParts(member);
        List<BackgroundPart> background = routerParts.map(BackgroundParts::all).orElse(List.of());
        parts.push(entry.startResponder(entered, member::runtime, member::administer));
        NodeRuntime runtime = startRoles(member, entry, rpc, threads);
        ClientListener http =
                listenForClients(member, runtime, routerParts.map(BackgroundParts::link), threads);

        HealthMonitor health = monitorHealth(member, runtime);
        var monitored =
                new Monitors.Monitored(
                        List.of(runtime),
                        member.routers(),
                        http,
                        background,
                        resources.archive(),
                        resources.memory(),
                        all -> {
                            RpcMetrics.addTo(all, rpc, security.tls(), clocks);
                            member.speedWatch().addTo(all);
                        });
        var monitors = new Monitors(monitor, health, monitored);
        Endpoint bound = new Endpoint(config.self().http().host(), http.address().getPort());
        monitors.registerAlarms(bound, startedNanos, threads.rpc().next());
        Optional<MetricsEndpoint> metrics = serveMetrics(http, monitors);
        startMonitor(http, files, entered.initialCluster(), health);
        member.canaries().ifPresent(part -> startCanaries(part, http, health));

        for (BackgroundPart part : background.reversed()) {
            parts.push(part.stop()::run);
            parts.push(part.drain()::run);
            part.start().run();
        }
        monitorCredentials(http.keys(), member);
        parts.push(() -> letClientsLeave(http));
        return new ServedPorts(http, metrics);
    }

    /** A node that stops by itself cannot serve on. */
    private void letClientsLeave(ClientListener http) throws InterruptedException {
        http.server().announceStop();
        int seconds = settings.get(Setting.SHUTDOWN_DELAY_SECONDS);
        if (seconds > 0 && resources.isRouter() && stopReason.isEmpty()) {
            LOG.info("the node is not ready any more, and stops in {} s", seconds);
            var _ = stopped.await(seconds, TimeUnit.SECONDS);
        }
    }

    /** Returns empty unless the node is a router. */
    private Optional<BackgroundParts> createBackgroundParts(ClusterMember member) {
        if (!resources.isRouter()) {
            return Optional.empty();
        }
        var environment =
                new BackgroundParts.Environment(
                        Optional.of(config.name()),
                        config.access().regionName(),
                        SiteFingerprint.ofNodes(config.nodes()),
                        settings.get(Setting.PEERS),
                        resources.functions(),
                        resources.buckets(),
                        resources.memory(),
                        member::featureLevel,
                        clocks.agreed(),
                        UnaryOperator.identity());
        return Optional.of(BackgroundParts.create(member.routers(), environment));
    }

    private NodeRuntime startRoles(
            ClusterMember member, NodeStart entry, RpcServer rpc, NodeThreads threads)
            throws IOException {
        parts.push(member.startTransport());
        NodeRuntime runtime = member.openRuntime(threads);
        restorable = Optional.empty();
        parts.push(runtime);
        parts.push(rpc::drain);
        parts.push(runtime::transferLeaderships);
        parts.push(member.start(runtime, entry));
        parts.push(member.speedWatch().start(threads.rpc().next(), runtime));
        monitor.alarms().add(member.speedWatch()::conditions);
        return runtime;
    }

    private ClientListener listenForClients(
            ClusterMember member,
            NodeRuntime runtime,
            Optional<RegionLinks> link,
            NodeThreads threads)
            throws StartException {
        RoleHandler handler =
                new RoleHandler(
                        config.self(),
                        member.clusterId().toString(),
                        member.routers(),
                        runtime,
                        member::isWithdrawn);
        ClientAccess access =
                resources.isRouter() ? config.access() : config.access().withoutConsole();
        Path audit =
                settings.get(Setting.AUDIT_LOG_DIR)
                        .map(all -> all.resolve(config.name()))
                        .orElse(config.self().dataDir().resolve(AuditLog.DIRECTORY));
        parts.push(monitor); // It closes after the listener, and so gets the last counts.
        ClientListener server =
                ClientListener.start(
                        config.self().http(),
                        access,
                        resources.memory(),
                        new ClientListener.Backend(
                                handler,
                                Optional.of(canaryKey),
                                link.map(RegionLinks::accesses).orElse(List.of()),
                                List.of(),
                                new AuditLog(Optional.of(audit), config.name(), settings, access),
                                clocks.agreed(),
                                /* isEmbedded= */ false),
                        threads.http());
        parts.push(server);
        member.routers().follow(server.keys());
        return server;
    }

    private HealthMonitor monitorHealth(ClusterMember member, NodeRuntime runtime) {
        HealthMonitor health =
                new HealthMonitor(
                        "node '%s'".formatted(config.name()),
                        List.of(runtime),
                        member.reachability(),
                        member::administer);
        parts.push(health);
        health.start();
        return health;
    }

    /** Offers the metrics to support bundles, and on a port if that is configured. */
    private Optional<MetricsEndpoint> serveMetrics(ClientListener server, Monitors monitors)
            throws StartException {
        ProcessMetrics own =
                new ProcessMetrics(
                        server,
                        all -> {
                            monitors.addTo(all, List.of());
                            ProcessMetrics.addRoles(all, config.self());
                        });
        monitor.setDiagnostics(new Diagnostics(settings, own::gather));
        if (!settings.has(Setting.METRICS)) {
            return Optional.empty();
        }
        MetricsEndpoint endpoint = own.listen(settings.get(Setting.METRICS).orElseThrow());
        parts.push(endpoint);
        return Optional.of(endpoint);
    }

    private void startMonitor(
            ClientListener server,
            NodeFiles files,
            InitialCluster initialCluster,
            HealthMonitor health) {
        server.server().countInto(monitor.measurements());
        server.server().logSlowInto(0, monitor.slowRequests());
        monitor.alarmOnOutages();
        boolean isRestart = files.incarnations().incarnation() > 1;
        parts.push(
                new OutageMonitor(monitor.measurements()::add)
                        .start(health, failureDetector::isUnresponsive, isRestart));
        monitor.start(
                new ProcessMonitor.MonitorContext(
                        Optional.of(config.self().dataDir().resolve(ProcessMonitor.DIRECTORY)),
                        files.incarnations().incarnation(),
                        mayFollowOlderVersion,
                        health::unreachable),
                initialCluster.clusterId(),
                settings.get(Setting.ALARM_WEBHOOKS),
                clocks.agreed());
    }

    private void startCanaries(Canaries part, ClientListener server, HealthMonitor health) {
        parts.push(part);
        monitor.alarms().add(part::conditions);
        part.start(
                server.address(),
                config.access().tls().isPresent(),
                canaryKey,
                health::recordEvent);
    }

    private void monitorCredentials(AccessKeys keys, ClusterMember member) {
        // A lower level may not have saved the keys.
        member.onHigherLevel(keys.issuerKeys()::refreshAll);
        keys.issuerKeys().start(() -> issuerKeysDirectory(member.featureLevel()));
        if (resources.isRouter()) {
            monitor.alarms().add(() -> member.compareRouters(keys));
        }
    }

    private Optional<Path> issuerKeysDirectory(int featureLevel) {
        return Optional.of(config.self().dataDir().resolve(IssuerKeys.DIRECTORY))
                .filter(_ -> featureLevel >= FeatureLevel.ISSUER_KEYS);
    }

    private void stop(String reason) {
        stopReason = Optional.of(reason);
        stopped.countDown();
    }

    @Override
    public InetSocketAddress httpAddress() {
        return ports.http.address();
    }

    @Override
    public Optional<InetSocketAddress> metricsAddress() {
        return ports.metrics.map(MetricsEndpoint::address);
    }

    @Override
    public Optional<String> awaitStop() throws InterruptedException {
        stopped.await();
        return stopReason;
    }

    @Override
    public synchronized void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception e) {
                // AutoCloseable declares Exception. The remaining parts are closed all the same.
                LOG.warn("a part did not close cleanly: {}", e.toString());
            }
        }
        stopped.countDown();
    }
}
