package dev.stator.server.embedded;

import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.NodeList;
import dev.stator.server.archive.ProcessArchive;
import dev.stator.server.availability.Diagnostics;
import dev.stator.server.availability.Watch;
import dev.stator.server.availability.WatchMetrics;
import dev.stator.server.buckets.Buckets;
import dev.stator.server.config.Credential;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.Functions;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.formation.Genesis;
import dev.stator.server.frontend.ClientListener;
import dev.stator.server.frontend.Routers;
import dev.stator.server.launch.RunningServer;
import dev.stator.server.launch.StartException;
import dev.stator.server.launch.StartFailure;
import dev.stator.server.launch.StartFailures;
import dev.stator.server.memory.MemoryBudget;
import dev.stator.server.metrics.MetricsEndpoint;
import dev.stator.server.metrics.Scrape;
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
import dev.stator.server.node.LocalTransport;
import dev.stator.server.node.NodeRuntime;
import dev.stator.server.node.ProcessMemory;
import dev.stator.server.node.ShardCount;
import dev.stator.server.runtime.IndexProgress;
import dev.stator.server.runtime.JobPorts;
import dev.stator.server.runtime.KnownThrottling;
import dev.stator.server.runtime.LoopHost;
import dev.stator.server.runtime.LoopThread;
import dev.stator.server.runtime.RouterCaches;
import dev.stator.server.runtime.RouterClocks;
import dev.stator.server.runtime.SharedClock;
import dev.stator.server.seed.SeedException;
import dev.stator.server.triggers.Triggers;
import dev.stator.storage.store.RocksPartitionStore;
import io.netty.channel.DefaultEventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Three nodes in three zones, in one process, with one HTTP endpoint. If one node fails, the others
 * keep running.
 */
public final class EmbeddedCluster implements RunningServer {
    /** Names the process in its history and its alarms. */
    private static final String NAME = "embedded";

    private static final long INDEX_POLL_MILLIS = 10;
    private static final int INDEX_POLLS_MAX = 3_000;

    private final long startedNanos = System.nanoTime();
    private final Settings settings;
    private final MemoryBudget memory;
    private final ZoneDirectories zones;
    private final ProcessArchive archive;
    private final Optional<Buckets> buckets;
    private final KnownThrottling throttling;
    private final IndexProgress indexes = new IndexProgress();
    private final LocalTransport transport = new LocalTransport();
    private final SharedClock clock = new SharedClock();
    private final DefaultEventLoop watchLoop = new DefaultEventLoop();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile Optional<String> stopReason = Optional.empty();
    private final ClientListener http;
    private final EmbeddedNodes nodes;
    private final HealthWatch health;
    private final Triggers triggers;
    private final Watch watch = new Watch(NAME);
    private final OutageWatch outages = new OutageWatch(watch.measures()::add);
    private final Optional<MetricsEndpoint> metrics;

    public EmbeddedCluster(EmbeddedConfig config) throws StartException, InterruptedException {
        this.settings = config.settings();
        this.memory =
                ProcessMemory.budget(
                                EmbeddedConfig.ZONES.size(),
                                config.data() instanceof DataLocation.Directory)
                        .withFunctions(!Functions.of(settings).isEmpty());
        this.buckets = Buckets.of(config);
        this.archive = ProcessArchive.ofEmbedded(settings, config.data(), memory);
        this.throttling = new KnownThrottling(settings.get(Setting.THROTTLING));
        this.zones = new ZoneDirectories(config.data());
        Thread loader =
                Thread.ofPlatform()
                        .daemon()
                        .name("load-native")
                        .start(RocksPartitionStore::loadNativeLibrary);
        try {
            checkListeners(config);
            Genesis genesis = zones.open();
            List<ClusterNode> cluster = genesis.nodes();
            Routers routers =
                    new Routers(
                                    cluster.getFirst().node(),
                                    cluster,
                                    config.access(),
                                    true,
                                    this::sendOfRouter,
                                    () -> RouterClocks.of(clock.get()),
                                    throttling,
                                    () -> FeatureLevel.HIGHEST,
                                    memory)
                            .offering(Functions.of(settings), buckets, this::mappingChanged);
            transport.routeRoutersTo(routers);
            this.triggers =
                    new Triggers(
                            Functions.of(settings),
                            buckets,
                            memory,
                            () -> FeatureLevel.HIGHEST,
                            routers::ofTriggers);
            EmbeddedHandler handler = new EmbeddedHandler(routers, config);
            this.http =
                    ClientListener.start(
                            config.http(),
                            config.access(),
                            memory,
                            handler,
                            Optional.empty(),
                            Optional.empty());
            loader.join();
            this.nodes = new EmbeddedNodes(zones, genesis, shared(routers), this::allStopped);
            nodes.start();
            this.health = watchHealth(cluster, routers);
            this.metrics = tellMetrics();
            routers.awaitReadiness();
            nodes.awaitLevel();
            health.start();
            triggers.start(); // A seed waits until its triggers read.
            seed(config, routers);
            handler.seeded();
            startWatch(config, genesis);
        } catch (StartException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private Optional<MetricsEndpoint> tellMetrics() throws StartException {
        ProcessMetrics own =
                new ProcessMetrics(
                        http, health, List.copyOf(zones.lost().keySet()), this::addMetrics);
        watch.diagnoseBy(new Diagnostics(settings, own::gather));
        Optional<Endpoint> endpoint = settings.get(Setting.METRICS);
        return endpoint.isPresent() ? Optional.of(own.listen(endpoint.get())) : Optional.empty();
    }

    private void mappingChanged() {
        triggers.look();
    }

    private void sendOfRouter(Envelope envelope) {
        if (Watch.isAsked(envelope)) {
            watch.answer(envelope, transport);
        } else {
            transport.send(envelope);
        }
    }

    private void startWatch(EmbeddedConfig config, Genesis genesis) {
        Optional<Path> directory =
                config.data() instanceof DataLocation.Directory(Path path)
                        ? Optional.of(path.resolve(Watch.DIRECTORY))
                        : Optional.empty();
        http.countInto(watch.measures());
        outages.start(health, _ -> false, false);
        Endpoint bound = new Endpoint(config.http().host(), http.address().getPort());
        MetricRecorder recorder = new MetricRecorder(health, bound, memory, startedNanos);
        watch.answerMetricsWith(recorder::answer);
        watch.alarms().add(triggers::conditions);
        watch.alarms().add(new FaultWatch(health, this::addFaults, recorder));
        watch.start(
                new Watch.Place(directory, 0, false, List::of),
                genesis.clusterId(),
                settings.get(Setting.ALARM_WEBHOOKS));
    }

    private HealthWatch watchHealth(List<ClusterNode> cluster, Routers routers) {
        NodeList all = new NodeList(0, cluster);
        Hearing hearing =
                new Hearing(
                        () -> all,
                        id ->
                                nodes.all().stream()
                                        .anyMatch(node ->
                                                node.nodeId().equals(id) && node.isRunning()));
        return new HealthWatch(
                "this process",
                nodes.all(),
                hearing,
                (request, then) -> routers.administer(watchLoop, request, then));
    }

    /**
     * Checks the ports. If the same server runs already, the error names its directory, not its
     * port.
     */
    private void checkListeners(EmbeddedConfig config) throws StartException {
        try {
            StartFailures.checkListeners(
                    config.http(), config.access(), settings.get(Setting.METRICS));
        } catch (StartException cannotListen) {
            zones.refuseIfInUse();
            throw cannotListen;
        }
    }

    /** Loads the seed before any client is served. The next start completes an interrupted load. */
    private void seed(EmbeddedConfig config, Routers routers)
            throws StartException, InterruptedException {
        if (config.seed().isEmpty()) {
            return;
        }
        Path notes =
                config.data() instanceof DataLocation.Directory(Path path)
                        ? path.resolve("seed")
                        : null;
        String account =
                config.access().credentials().isEmpty()
                        ? Credential.DEFAULT_ACCOUNT_ID
                        : config.access().credentials().getFirst().accountId();
        try {
            routers.seed(config.seed().get(), notes, account);
        } catch (IOException | SeedException e) {
            throw new StartException(new StartFailure.Other("seed: " + StartFailures.describe(e)));
        }
        for (int polls = 0; !indexes.lacksNothing(); polls++) {
            if (polls == INDEX_POLLS_MAX) {
                config.seed().get().report().accept("the global indexes are still catching up");
                return;
            }
            Thread.sleep(INDEX_POLL_MILLIS);
        }
    }

    /**
     * Returns what the nodes share. All routers are in this process, so they see a changed table as
     * soon as a MemDS node confirms it.
     */
    private EmbeddedNodes.Shared shared(Routers routers) {
        int shards = ShardCount.ofEmbedded(Runtime.getRuntime().availableProcessors());
        return new EmbeddedNodes.Shared(
                transport,
                new RouterCaches(routers::tablesChanged, 0),
                indexes,
                nodeThreads(shards),
                shards,
                memory,
                settings,
                archive,
                new JobPorts(routers.loads(watchLoop), buckets),
                throttling,
                routers.meter());
    }

    private void addMetrics(Scrape all) {
        StoreMetrics.addTo(all, nodes.all(), memory);
        WatchMetrics.addTo(all, watch);
        triggers.addTo(all);
        addFaults(all);
    }

    private void addFaults(Scrape all) {
        CertificateMetrics.addTo(all, http);
        ScrubMetrics.addTo(all, nodes.all());
        ArchiveMetrics.addTo(all, nodes.all(), archive.counts());
    }

    /**
     * Returns the threads of the nodes. HTTP takes half of the processors. If that is a single
     * thread, it runs the nodes too.
     */
    private List<? extends LoopHost> nodeThreads(int shards) {
        List<LoopHost> ofHttp = http.threads();
        List<? extends LoopHost> threads =
                ofHttp.size() == 1 ? ofHttp : LoopThread.forNodesOfOneProcess(shards);
        return threads.stream().map(thread -> thread.withClock(clock)).toList();
    }

    private void allStopped(String reason) {
        stopReason = Optional.of(reason);
        stopped.countDown();
    }

    /** Returns the current nodes. A restarted node replaces its predecessor. */
    List<NodeRuntime> nodes() {
        return nodes.all();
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
    public List<String> warnings() {
        return zones.warnings();
    }

    @Override
    public Optional<String> awaitStop() throws InterruptedException {
        stopped.await();
        return stopReason;
    }

    @Override
    @SuppressWarnings("NullAway") // A failed start calls this before all fields are set.
    public synchronized void close() {
        outages.close();
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        if (triggers != null) {
            if (!settings.get(Setting.IN_MEMORY)) {
                triggers.handOver();
            }
            triggers.close();
        }
        if (health != null) {
            health.close();
        }
        watchLoop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
        if (metrics != null) {
            metrics.ifPresent(MetricsEndpoint::close);
        }
        if (http != null) {
            http.finish();
        }
        watch.close();
        if (nodes != null) {
            nodes.close();
        } else {
            zones.files().values().forEach(ZoneDirectories::closeQuietly);
        }
        if (http != null) {
            http.close();
        }
        stopped.countDown();
    }
}
