package dev.stator.server.startup.process;

import dev.stator.bootstrap.formation.Genesis;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.join.ClusterEntry;
import dev.stator.bootstrap.join.KnownNodes;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.relay.Relay;
import dev.stator.protocol.tables.TableCaching;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.AccessKeys;
import dev.stator.server.endpoint.ClientListener;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.monitoring.ArchiveMetrics;
import dev.stator.server.monitoring.CertificateMetrics;
import dev.stator.server.monitoring.FaultWatch;
import dev.stator.server.monitoring.HealthWatch;
import dev.stator.server.monitoring.Hearing;
import dev.stator.server.monitoring.MetricRecorder;
import dev.stator.server.monitoring.OutageWatch;
import dev.stator.server.monitoring.ProcessMetrics;
import dev.stator.server.monitoring.ScrubMetrics;
import dev.stator.server.monitoring.StoreMetrics;
import dev.stator.server.monitoring.availability.Diagnostics;
import dev.stator.server.monitoring.availability.Watch;
import dev.stator.server.monitoring.availability.WatchMetrics;
import dev.stator.server.monitoring.canary.Canaries;
import dev.stator.server.monitoring.metrics.MetricsEndpoint;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.network.rpc.AnnouncedLevels;
import dev.stator.server.network.rpc.HelloSender;
import dev.stator.server.network.rpc.RpcMetrics;
import dev.stator.server.network.rpc.RpcServer;
import dev.stator.server.network.rpc.RpcTransport;
import dev.stator.server.network.rpc.WallClocks;
import dev.stator.server.network.transport.Transport;
import dev.stator.server.roles.archive.ProcessArchive;
import dev.stator.server.roles.buckets.Buckets;
import dev.stator.server.roles.globaltables.RegionLinks;
import dev.stator.server.roles.globaltables.Site;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.ProcessMemory;
import dev.stator.server.roles.node.ShardCount;
import dev.stator.server.roles.runtime.JobPorts;
import dev.stator.server.roles.runtime.KnownThrottling;
import dev.stator.server.roles.runtime.MonotonicClock;
import dev.stator.server.roles.runtime.NodePlan;
import dev.stator.server.roles.runtime.RouterCaches;
import dev.stator.server.roles.runtime.RouterClocks;
import dev.stator.server.roles.triggers.FunctionCatalog;
import dev.stator.server.roles.triggers.Triggers;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.signature.CanaryKey;
import dev.stator.server.security.sts.IssuerKeys;
import dev.stator.server.startup.directory.DataDirectory;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.join.NodeStart;
import dev.stator.server.startup.join.OwnEntry;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.storageengine.store.RocksPartitionStore;
import dev.stator.storageengine.store.SharedVectorCache;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs this process as one node of a cluster, as {@code stator node} does. */
final class NodeProcess implements RunningServer {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

    private final long startedNanos = System.nanoTime();
    private final NodeConfig config;
    private final Settings settings;
    private final FunctionCatalog functions;
    private final int processors;
    private final MemoryBudget memory;
    private final NodeSecurity security;
    private final Optional<ProcessArchive> archive;
    private final Optional<Buckets> buckets;
    private final WallClocks clocks;
    private final Watch watch;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile Optional<String> stopReason = Optional.empty();
    private volatile Optional<NodeRuntime> node = Optional.empty();
    private volatile Optional<RpcTransport> toOthers = Optional.empty();
    private volatile Optional<RelayingTransport> relaying = Optional.empty();
    private volatile Optional<Routers> routers = Optional.empty();
    private volatile Optional<Triggers> triggers = Optional.empty();
    private volatile Optional<RegionLinks> link = Optional.empty();
    private volatile Optional<IssuerKeys> issuerKeys = Optional.empty();
    private volatile Optional<RouterComparison> comparison = Optional.empty();
    private final SilentNodes silentNodes;

    /** The started parts, which are closed in reverse order. */
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    /**
     * Holds the directory while its start can be undone: until another node may have heard of this
     * run.
     */
    private Optional<DataDirectory> restorable = Optional.empty();

    /** Whether a version that keeps no history could open the directory before this run. */
    private boolean mayFollowOlder;

    /** It is in use also without canaries, so that their calls never pass for a client's. */
    private final CanaryKey canaryKey = CanaryKey.random();

    private volatile Optional<Canaries> canaries = Optional.empty();

    private final ClientListener http;
    private volatile Optional<MetricsEndpoint> metrics = Optional.empty();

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
        // Only a router calls functions, so no other node needs their files.
        this.functions =
                new FunctionCatalog(
                        config.self().roles().has(NodeRole.ROUTER)
                                ? config.settings()
                                : Settings.NONE);
        this.memory =
                ProcessMemory.budget(1, config.self().roles().hostReplicas())
                        .withFunctions(functions.mayHaveFunctions())
                        .withPeers(
                                config.self().roles().has(NodeRole.ROUTER)
                                        && config.settings().has(Setting.PEERS));
        this.config = config;
        this.settings = config.settings();
        this.watch = new Watch(config.name());
        this.silentNodes = new SilentNodes(this::linkLost, watch.alarms()::noteFailover);
        this.buckets = Buckets.of(config);
        this.archive = ProcessArchive.ofNode(settings);
        this.security = NodeSecurity.start(config);
        parts.push(security);
        try {
            this.http = start();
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

    private ClientListener start() throws StartException, IOException, InterruptedException {
        DataDirectory directory = lockDirectory();
        NodeThreads threads = startThreads();
        MultiThreadIoEventLoopGroup group = threads.rpc();
        RpcServer rpc = listenForNodes(group);
        parts.push(rpc);
        StartFailures.checkListeners(
                config.self().http(), config.access(), settings.get(Setting.METRICS));
        NodeStart entry =
                new NodeStart(config, directory, rpc, new HelloSender(group, security.tls()));
        NodeFiles files = entry.openFiles();
        parts.push(files);
        mayFollowOlder =
                files.featureLevel() < FeatureLevel.WATCH && files.lastGroupLost().isEmpty();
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

    /** Waits until the node belongs to a cluster, and starts its roles. */
    private ClientListener run(NodeStart entry, NodeFiles files, RpcServer rpc, NodeThreads threads)
            throws StartException, IOException, InterruptedException {
        ClusterEntry.Entered entered = entry.enter(files, ShardCount.offered(config, processors));
        MultiThreadIoEventLoopGroup group = threads.rpc();
        Genesis genesis = entered.genesis();
        int shards = ShardCount.ofNode(genesis);
        NodeId self = files.nodeId();
        KnownNodes nodes = entered.nodes();
        security.tls().ifPresent(tls -> tls.know(nodes::nameOf));
        BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane =
                (request, then) ->
                        routers.ifPresent(all -> all.administer(group.next(), request, then));
        parts.push(entry.receive(entered, () -> node, controlPlane));

        AnnouncedLevels levels =
                new AnnouncedLevels(offeredLevel(files), files.featureLevel(), this::raise);
        RpcTransport transport =
                new RpcTransport(
                        new RpcTransport.Place(
                                genesis.clusterId(), self, files.runs(), levels, shards),
                        Map.of(), // No other node hears of this run before the files are open.
                        io(group),
                        envelope -> deliver(envelope, 0),
                        new Losses());
        parts.push(transport);
        toOthers = Optional.of(transport);
        RelayingTransport ofRoles = startRelaying(self, transport, levels, group);
        KnownThrottling throttling =
                new KnownThrottling(settings.get(Setting.THROTTLING), levels::inForce);
        Routers own = newRouters(self, nodes, levels, ofRoles, throttling);
        routers = Optional.of(own);
        connectRegions(own, levels);
        var news = new NodeNews(levels, transport, nodes, clocks, throttling, this::isWithdrawn);
        NodeRuntime runtime = runtime(genesis, files, ofRoles, own, news, threads);
        restorable = Optional.empty();
        parts.push(runtime);
        parts.push(rpc::takeLast);
        parts.push(runtime::handOver);
        node = Optional.of(runtime);
        runtime.raise(levels.inForce()); // The level may have risen before the runtime existed.
        ClusterNode place = entry.config().entryOf(self).inRack(config.self().rack());
        if (settings.get(Setting.CANARIES)) {
            var host =
                    new Canaries.Host(
                            place, transport, levels::inForce, controlPlane, watch.measures());
            canaries = Optional.of(new Canaries(host));
        }
        nodes.follow(present -> know(present, self, entry));
        rpc.hasShards(shards);
        rpc.onMessage(
                genesis.clusterId(),
                self,
                transport.redialing(ofRoles.following(runtime::admit)),
                this::receive,
                levels);
        runtime.start();
        parts.push(new OwnEntry(place, nodes, levels::inForce, controlPlane).startIn(group.next()));
        ClientListener server = listenForClients(own, runtime, threads);
        HealthWatch health = watchHealth(runtime, nodes, controlPlane);
        tellMetrics(server, runtime, rpc, health);
        startWatch(server, files, genesis, health);
        canaries.ifPresent(part -> startCanaries(part, server, health));
        startConsumers(own, levels);
        watchCredentials(server.keys(), self, genesis, news);
        return server;
    }

    private RelayingTransport startRelaying(
            NodeId self, Transport direct, AnnouncedLevels levels, EventLoopGroup group) {
        var callers =
                new Relay.Callers(
                        envelope -> routers.ifPresent(all -> all.undelivered(envelope)),
                        (lost, ageNanos) -> routers.ifPresent(all -> all.giveUp(lost, ageNanos)));
        var paths = new RelayingTransport(self, direct, levels::inForce, silentNodes, callers);
        relaying = Optional.of(paths);
        group.scheduleWithFixedDelay(paths::tick, 0, Relay.TICK_MILLIS, TimeUnit.MILLISECONDS);
        return paths;
    }

    private Optional<Path> issuerKeysDirectory(AnnouncedLevels levels) {
        return Optional.of(config.self().dataDir().resolve(IssuerKeys.DIRECTORY))
                .filter(_ -> levels.inForce() >= FeatureLevel.ISSUER_KEYS);
    }

    private void watchCredentials(AccessKeys keys, NodeId self, Genesis genesis, NodeNews news) {
        issuerKeys = Optional.of(keys.issuerKeys());
        keys.issuerKeys().start(() -> issuerKeysDirectory(news.levels()));
        watch.alarms().add(keys::conditions);
        if (config.self().roles().has(NodeRole.ROUTER)) {
            var part = new RouterComparison(self, genesis.clusterId(), settings, news.transport());
            comparison = Optional.of(part);
            watch.alarms()
                    .add(() ->
                            part.look(
                                    keys.identities().digest(),
                                    news.nodes().present().nodes(),
                                    news.levels().inForce(),
                                    System.nanoTime()));
        }
    }

    private void connectRegions(Routers own, AnnouncedLevels levels) {
        if (config.self().roles().has(NodeRole.ROUTER)) {
            RegionLinks part =
                    new RegionLinks(
                            config.access().regionName(),
                            Site.ofNodes(config.nodes()),
                            settings.get(Setting.PEERS),
                            memory,
                            levels::inForce,
                            own::ofLink);
            own.use(part::peersFor);
            link = Optional.of(part);
        }
    }

    private void startConsumers(Routers own, AnnouncedLevels levels) {
        link.ifPresent(part -> {
            parts.push(part);
            parts.push(part::handOver);
            watch.alarms().add(part::conditions);
            part.start();
        });
        if (config.self().roles().has(NodeRole.ROUTER)) {
            Triggers part =
                    new Triggers(functions, buckets, memory, levels::inForce, own::ofTriggers);
            parts.push(part);
            parts.push(part::handOver);
            triggers = Optional.of(part);
            watch.alarms().add(part::conditions);
            part.start(Optional.of(config.name()));
        }
    }

    private Routers newRouters(
            NodeId self,
            KnownNodes nodes,
            AnnouncedLevels levels,
            Transport transport,
            KnownThrottling throttling) {
        return new Routers(
                        self,
                        nodes.present().nodes(),
                        config.access(),
                        false,
                        sent -> transport.send(Compatibility.ofRouter(sent, levels.inForce())),
                        () -> new RouterClocks(new MonotonicClock()::nanos, clocks::agreedMillis),
                        throttling,
                        levels::inForce,
                        memory)
                .across(settings.get(Setting.ZONE_ROUND_TRIP_MILLIS))
                .offering(functions, buckets, () -> triggers.ifPresent(Triggers::look));
    }

    private void startCanaries(Canaries part, ClientListener server, HealthWatch health) {
        parts.push(part);
        watch.alarms().add(part::conditions);
        part.start(server.address(), config.access().tls().isPresent(), canaryKey, health::note);
    }

    private boolean isWithdrawn() {
        return canaries.filter(Canaries::isWithdrawn).isPresent();
    }

    private ClientListener listenForClients(Routers own, NodeRuntime runtime, NodeThreads threads)
            throws StartException {
        RoleHandler handler = new RoleHandler(config.self(), own, runtime, this::isWithdrawn);
        boolean isRouter = config.self().roles().has(NodeRole.ROUTER);
        ClientAccess access = isRouter ? config.access() : config.access().withoutConsole();
        Path audit =
                settings.get(Setting.AUDIT_LOG_DIR)
                        .map(all -> all.resolve(config.name()))
                        .orElse(config.self().dataDir().resolve(AuditLog.DIRECTORY));
        parts.push(watch); // It closes after the listener, and so gets the last counts.
        ClientListener server =
                ClientListener.start(
                        config.self().http(),
                        access,
                        memory,
                        new ClientListener.Served(
                                handler,
                                Optional.of(canaryKey),
                                link.map(RegionLinks::accesses).orElse(List.of()),
                                List.of(),
                                new AuditLog(Optional.of(audit), config.name(), settings, access)),
                        threads.http());
        parts.push(server);
        own.follow(server.keys());
        watch.alarms().add(() -> own.lookAtPolicies(threads.rpc().next()));
        return server;
    }

    private NodeRuntime runtime(
            Genesis genesis,
            NodeFiles files,
            Transport transport,
            Routers own,
            NodeNews news,
            NodeThreads threads)
            throws IOException {
        return new NodeRuntime(
                new NodePlan(
                        config.name(),
                        files.nodeId(),
                        genesis.nodes(),
                        ShardCount.ofNode(genesis),
                        Timing.across(settings.get(Setting.ZONE_ROUND_TRIP_MILLIS)),
                        new RouterCaches(own::tablesChanged, TableCaching.CACHES_ELSEWHERE_NANOS),
                        Optional.empty(),
                        news,
                        memory,
                        settings,
                        archive.map(opened -> opened.accessOf(genesis.clusterId())),
                        new JobPorts(own.loads(threads.rpc().next()), buckets),
                        news.throttling(),
                        own.meter(),
                        SharedVectorCache.soft(memory.vectorCacheBytes())),
                files,
                transport,
                threads.ofLoops(),
                this::nodeFailed);
    }

    private void startWatch(
            ClientListener server, NodeFiles files, Genesis genesis, HealthWatch health) {
        server.server().countInto(watch.measures());
        watch.alarmOnSilences();
        watch.alarms().add(server.audit()::conditions);
        boolean isRestart = files.runs().incarnation() > 1;
        parts.push(
                new OutageWatch(watch.measures()::add)
                        .start(health, silentNodes::isSilent, isRestart));
        watch.start(
                new Watch.Place(
                        Optional.of(config.self().dataDir().resolve(Watch.DIRECTORY)),
                        files.runs().incarnation(),
                        mayFollowOlder,
                        health::unheard),
                genesis.clusterId(),
                settings.get(Setting.ALARM_WEBHOOKS));
    }

    private HealthWatch watchHealth(
            NodeRuntime runtime,
            KnownNodes nodes,
            BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane) {
        Hearing hearing =
                new Hearing(
                        nodes::present,
                        other -> other.equals(runtime.nodeId()) || silentNodes.hears(other),
                        other -> relaying.filter(paths -> paths.isRelayed(other)).isPresent());
        HealthWatch health =
                new HealthWatch(
                        "node '%s'".formatted(config.name()),
                        List.of(runtime),
                        hearing,
                        controlPlane);
        parts.push(health);
        health.start();
        return health;
    }

    /** Passes the metrics of faults to the alarms, and serves all metrics if that is configured. */
    private void tellMetrics(
            ClientListener server, NodeRuntime runtime, RpcServer rpc, HealthWatch health)
            throws StartException {
        Consumer<Scrape> faults =
                all -> {
                    ScrubMetrics.addTo(all, List.of(runtime));
                    archive.ifPresent(
                            opened -> ArchiveMetrics.addTo(all, List.of(runtime), opened.counts()));
                    RpcMetrics.addTo(all, rpc, security.tls(), clocks);
                    CertificateMetrics.addTo(all, server);
                };
        Endpoint bound = new Endpoint(config.self().http().host(), server.address().getPort());
        MetricRecorder recorder = new MetricRecorder(health, bound, memory, startedNanos);
        watch.answerMetricsWith(recorder::answer);
        watch.alarms().add(new FaultWatch(health, faults, recorder));
        ProcessMetrics own =
                new ProcessMetrics(
                        server,
                        all -> {
                            ProcessMetrics.addNodes(all, health, List.of());
                            ProcessMetrics.addRoles(all, config.self());
                            StoreMetrics.addTo(all, List.of(runtime), memory);
                            WatchMetrics.addTo(all, watch);
                            triggers.ifPresent(part -> part.addTo(all));
                            link.ifPresent(part -> part.addTo(all));
                            faults.accept(all);
                        });
        watch.diagnoseBy(new Diagnostics(settings, own::gather));
        if (settings.has(Setting.METRICS)) {
            MetricsEndpoint endpoint = own.listen(settings.get(Setting.METRICS).orElseThrow());
            parts.push(endpoint);
            metrics = Optional.of(endpoint);
        }
    }

    /** Passes a new list of nodes to all parts, or stops the process if this node was removed. */
    private void know(NodeList nodes, NodeId self, NodeStart entry) {
        if (nodes.find(self).isEmpty()) {
            stop("the node was taken out of the cluster");
            return;
        }
        toOthers.ifPresent(transport -> transport.become(entry.addressesOfOthers(nodes, self)));
        relaying.ifPresent(paths -> paths.know(nodes.nodes()));
        routers.ifPresent(all -> all.know(nodes.nodes()));
        node.ifPresent(runtime -> runtime.know(nodes));
        canaries.ifPresent(part -> part.know(nodes.nodes()));
    }

    private NodeThreads startThreads() {
        NodeThreads threads = new NodeThreads(config.name(), processors);
        parts.push(threads);
        threads.rpc()
                .scheduleWithFixedDelay(
                        () -> silentNodes.tick(System.nanoTime()),
                        SilentNodes.TICK_MILLIS,
                        SilentNodes.TICK_MILLIS,
                        TimeUnit.MILLISECONDS);
        return threads;
    }

    /**
     * Returns the feature level to offer. The configuration may hold it back, but not below the
     * directory's level.
     */
    private int offeredLevel(NodeFiles files) {
        return Math.max(settings.get(Setting.FEATURE_LEVEL), files.featureLevel());
    }

    /**
     * Adopts a higher feature level. The directory records it before anything of that level is
     * written, and the other nodes hear of it before they get such a message. So a loop waits for
     * the disk once for each level.
     */
    private void raise(int level) {
        node.ifPresent(runtime -> runtime.raise(level));
        toOthers.ifPresent(RpcTransport::tellLevels);
        security.tls().ifPresent(tls -> tls.levelInForce(level));
        issuerKeys.ifPresent(IssuerKeys::refreshAll); // They may not have been saved so far.
    }

    private RpcTransport.Io io(MultiThreadIoEventLoopGroup group) {
        return new RpcTransport.Io(group, security.tls(), clocks, memory.outgoingBytes());
    }

    private RpcServer listenForNodes(MultiThreadIoEventLoopGroup group) throws StartException {
        try {
            return new RpcServer(config.self().rpc().resolve(), io(group));
        } catch (IOException e) {
            throw StartFailures.ofListening(config.self().rpc(), e);
        }
    }

    /** Handles a message from another node. */
    private void receive(Envelope envelope, int wireBytes) {
        Envelope forRole = relaying.orElseThrow().receive(envelope);
        if (forRole != null) {
            deliver(forRole, wireBytes);
        }
    }

    private void linkLost(NodeId other) {
        relaying.ifPresent(paths -> paths.linkLost(other));
    }

    private void deliver(Envelope envelope, int wireBytes) {
        if (envelope.to().role() == Address.Role.ROUTER) {
            routers.ifPresent(all -> all.deliver(envelope));
        } else if (envelope.message() instanceof CanaryMessage message) {
            canaries.ifPresent(own -> own.receive(envelope.from().node(), message));
        } else if (envelope.message() instanceof Message.OfRouterSettings told) {
            comparison.ifPresent(
                    own -> own.receive(envelope.from().node(), told, System.nanoTime()));
        } else if (Watch.isAsked(envelope)) {
            relaying.ifPresent(transport -> watch.answer(envelope, transport));
        } else {
            node.ifPresent(runtime -> runtime.deliver(envelope, wireBytes));
        }
    }

    private final class Losses implements RpcTransport.Losses {
        @Override
        public void undelivered(Envelope envelope) {
            relaying.ifPresent(paths -> paths.undelivered(envelope));
        }

        /** Answers a request that an older node cannot read, on behalf of that node. */
        @Override
        public void notUnderstood(Envelope envelope) {
            if (envelope.message() instanceof AdminCall(long callId, var request)) {
                deliver(
                        new Envelope(
                                envelope.to(),
                                envelope.from(),
                                new AdminAnswer(callId, Compatibility.answerOfOlder(request))),
                        0);
            } else {
                undelivered(envelope);
            }
        }

        @Override
        public void disconnected(NodeId lost) {
            linkLost(lost);
        }

        @Override
        public void forgetful(String reason) {
            node.ifPresent(runtime -> Thread.ofVirtual().start(() -> runtime.forgetful(reason)));
        }

        @Override
        public void duplicate(String reason) {
            stop(reason + ": delete the copy that is not needed");
        }
    }

    private void nodeFailed(Throwable cause) {
        stop(
                "the node has stopped: "
                        + (cause instanceof UncheckedIOException ? cause.getMessage() : cause));
    }

    private void stop(String reason) {
        stopReason = Optional.of(reason);
        stopped.countDown();
    }

    @Override
    public InetSocketAddress httpAddress() {
        return http.address();
    }

    @Override
    public Optional<InetSocketAddress> metricsAddress() {
        return metrics.map(MetricsEndpoint::address);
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
            } catch (
                    Exception
                            e) { // AutoCloseable declares Exception. The remaining parts are closed
                // all the same.
                LOG.warn("a part did not close in good order: {}", e.toString());
            }
        }
        stopped.countDown();
    }
}
