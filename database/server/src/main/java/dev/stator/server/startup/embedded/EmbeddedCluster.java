package dev.stator.server.startup.embedded;

import dev.stator.server.accounts.Accounts;
import dev.stator.server.accounts.TestCallHandler;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.Functions;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.ClientListener;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.endpoint.heap.HeapGuard;
import dev.stator.server.endpoint.http.ApiHandler;
import dev.stator.server.endpoint.http.RemoteAccess;
import dev.stator.server.endpoint.requests.RequestLog;
import dev.stator.server.faults.FaultHandler;
import dev.stator.server.faults.Faults;
import dev.stator.server.monitoring.ProcessMetrics;
import dev.stator.server.monitoring.metrics.MetricsEndpoint;
import dev.stator.server.roles.buckets.Buckets;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.ProcessMemory;
import dev.stator.server.roles.runtime.SharedClock;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.sts.IssuerKeys;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.server.startup.seed.SeedException;
import dev.stator.storageengine.store.NativeLibraryException;
import dev.stator.storageengine.store.RocksPartitionStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The process of {@code stator start}: one cluster, or one for each region, behind one HTTP
 * endpoint and within one memory budget.
 */
public final class EmbeddedCluster implements RunningServer {
    private static final long INDEX_POLL_MILLIS = 10;
    private static final int INDEX_POLLS_MAX = 3_000;

    private final List<EmbeddedRegion> regions = new ArrayList<>();
    private final List<String> warnings;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile Optional<String> stopReason = Optional.empty();
    private final ClientListener http;
    private final TestCallHandler testCalls;
    private final Optional<MetricsEndpoint> metrics;

    public EmbeddedCluster(EmbeddedConfig config) throws StartException, InterruptedException {
        Settings settings = config.settings();
        List<RegionPlan> plans = RegionPlan.of(config);
        MemoryBudget memory =
                ProcessMemory.budget(
                                EmbeddedConfig.ZONES.size() * plans.size(),
                                config.data() instanceof DataLocation.Directory)
                        .withFunctions(Functions.arePossible(settings))
                        .withRemoteRegions(!plans.getFirst().remoteRegions().isEmpty());
        Optional<RequestLog> log =
                config.keepsRequests()
                        ? Optional.of(new RequestLog(memory.requestLogBytes()))
                        : Optional.empty();
        Faults faults = new Faults(settings, log, memory.oldVersionBytes() / plans.size());
        var shared =
                new EmbeddedRegion.ProcessResources(
                        settings,
                        memory,
                        config.isInMemory() ? Optional.of(HeapGuard.ofProcess()) : Optional.empty(),
                        Buckets.of(config),
                        new SharedClock(),
                        faults);
        this.warnings =
                Stream.concat(RegionPlan.warningsOf(config).stream(), faults.warnings().stream())
                        .toList();
        Thread loader =
                Thread.ofPlatform()
                        .daemon()
                        .name("load-native")
                        .start(EmbeddedCluster::preloadNativeLibrary);
        try {
            checkListeners(config, plans);
            for (RegionPlan plan : plans) {
                regions.add(new EmbeddedRegion(plan, shared));
            }
            Accounts accounts =
                    new Accounts(
                            regions.stream().map(EmbeddedRegion::forAccounts).toList(),
                            config,
                            memory);
            ApiHandler routers = new FaultHandler(routersOf(settings), faults);
            this.testCalls = new TestCallHandler(routers, accounts, log, faults, config);
            EmbeddedHandler handler = new EmbeddedHandler(testCalls, config);
            this.http = listen(config, memory, handler);
            log.ifPresent(http.server()::logInto);
            loader.join();
            for (EmbeddedRegion region : regions) {
                region.startNodes(http, this::allStopped);
            }
            this.metrics = serveMetrics(settings);
            for (EmbeddedRegion region : regions) {
                region.awaitReadiness();
            }
            if (config.seed().isPresent()) {
                seed(accounts, config.firstAccountId(), config.seed().get());
            }
            handler.onSeeded();
            Endpoint bound = new Endpoint(config.http().host(), http.address().getPort());
            for (int i = 0; i < regions.size(); i++) {
                regions.get(i).startMonitor(http, bound, i);
            }
        } catch (StartException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Loads the seed before any client is served. The next start completes an interrupted load. */
    private void seed(Accounts accounts, String accountId, SeedConfig seed)
            throws StartException, InterruptedException {
        try {
            accounts.seed(accountId, seed, regions.getFirst().seedProgressFile().orElse(null));
        } catch (IOException | SeedException e) {
            throw new StartException(new StartFailure.Other("seed: " + StartFailures.describe(e)));
        }
        for (int polls = 0;
                !regions.stream().allMatch(EmbeddedRegion::areIndexesCaughtUp);
                polls++) {
            if (polls == INDEX_POLLS_MAX) {
                seed.report().accept("the global indexes are still catching up");
                return;
            }
            Thread.sleep(INDEX_POLL_MILLIS);
        }
    }

    private static void preloadNativeLibrary() {
        try {
            RocksPartitionStore.loadNativeLibrary();
        } catch (NativeLibraryException _) {
            // A store on disk reports it when it opens. A cluster in memory needs no library.
        }
    }

    /**
     * Checks the ports. If the same server runs already, the error names its directory, not its
     * port.
     */
    private static void checkListeners(EmbeddedConfig config, List<RegionPlan> plans)
            throws StartException {
        try {
            StartFailures.checkListeners(
                    config.http(), config.access(), config.settings().get(Setting.METRICS));
        } catch (StartException cannotListen) {
            for (RegionPlan plan : plans) {
                new ZoneDirectories(plan.data()).refuseIfInUse();
            }
            throw cannotListen;
        }
    }

    private ApiHandler routersOf(Settings settings) {
        List<Routers> routers = regions.stream().map(EmbeddedRegion::routers).toList();
        List<String> names = settings.get(Setting.REGIONS);
        return names.isEmpty() ? routers.getFirst() : new RegionHandler(names, routers);
    }

    private ClientListener listen(EmbeddedConfig config, MemoryBudget memory, ApiHandler handler)
            throws StartException {
        List<RemoteAccess> remoteRegions =
                regions.stream().flatMap(region -> region.link().accesses().stream()).toList();
        List<String> names = config.settings().get(Setting.REGIONS);
        ClientListener listener =
                ClientListener.start(
                        config.http(),
                        config.access(),
                        memory,
                        new ClientListener.Backend(
                                handler,
                                Optional.empty(),
                                remoteRegions,
                                names,
                                auditLog(config),
                                InstantSource.system(),
                                /* isEmbedded= */ true),
                        Optional.empty());
        regions.forEach(region -> region.routers().follow(listener.keys()));
        Optional<Path> saved =
                config.data() instanceof DataLocation.Directory(Path data)
                        ? Optional.of(data.resolve(IssuerKeys.DIRECTORY))
                        : Optional.empty();
        listener.keys().issuerKeys().start(() -> saved);
        if (!names.isEmpty()) {
            regions.forEach(region -> region.link().reachRemotesAt(listener.ownUrl()));
        }
        return listener;
    }

    private static AuditLog auditLog(EmbeddedConfig config) {
        Optional<Path> directory = config.settings().get(Setting.AUDIT_LOG_DIR);
        if (directory.isEmpty() && config.data() instanceof DataLocation.Directory(Path data)) {
            directory = Optional.of(data.resolve(AuditLog.DIRECTORY));
        }
        return new AuditLog(directory, config.settings(), config.access());
    }

    private Optional<MetricsEndpoint> serveMetrics(Settings settings) throws StartException {
        ProcessMetrics own =
                new ProcessMetrics(http, all -> regions.forEach(region -> region.addMetrics(all)));
        regions.forEach(region -> region.setDiagnostics(own));
        Optional<Endpoint> endpoint = settings.get(Setting.METRICS);
        return endpoint.isPresent() ? Optional.of(own.listen(endpoint.get())) : Optional.empty();
    }

    private void allStopped(String reason) {
        stopReason = Optional.of(reason);
        stopped.countDown();
    }

    /** Returns the current nodes of the first region. */
    List<NodeRuntime> nodes() {
        return regions.getFirst().nodes();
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
        return Stream.concat(
                        warnings.stream(),
                        regions.stream().flatMap(region -> region.warnings().stream()))
                .toList();
    }

    @Override
    public Optional<String> awaitStop() throws InterruptedException {
        stopped.await();
        return stopReason;
    }

    @Override
    @SuppressWarnings("NullAway") // A failed start calls this before all fields are set.
    public synchronized void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        if (testCalls != null) {
            testCalls.close();
        }
        regions.forEach(EmbeddedRegion::stopConsumers);
        if (metrics != null) {
            metrics.ifPresent(MetricsEndpoint::close);
        }
        if (http != null) {
            http.finish();
        }
        regions.forEach(EmbeddedRegion::stopNodes);
        if (http != null) {
            http.close();
        }
        stopped.countDown();
    }
}
