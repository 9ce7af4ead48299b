package dev.stator.server.roles.globaltables;

import dev.stator.consumers.globaltables.Replicator;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.SystemAccount;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.globaltables.LinkPauses;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.config.RemoteRegionEntry;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.http.RemoteAccess;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.network.outbound.ClientConnection;
import dev.stator.server.roles.runtime.ConsumerLoop;
import dev.stator.server.security.signature.LinkKey;
import dev.stator.server.security.tls.CertificateFile;
import io.netty.channel.EventLoop;
import java.net.URI;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the routers of a process to the other regions, and hosts its replicator. Any thread may
 * call this class.
 *
 * <p>A process without remote regions hosts the replicator too, since the cluster may have had
 * global tables. These must still raise their alarms.
 */
public final class RegionLinks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RegionLinks.class);
    private static final long START_WITHOUT_REMOTES_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a stop waits for the cursors to be saved, which needs a quorum. */
    private static final long SAVING_SECONDS_MAX = 5;

    private final String region;
    private final List<RemoteRegionEntry> remotes;
    private final long memoryBytes;
    private final ConsumerLoop loop;
    private final SiteFingerprint site;
    private final LinkGate gate;
    private final DuplicateRegions duplicates;
    private final CaughtUpCheck caughtUp;
    private final SequencedMap<String, RemoteRegionClient> clients = new LinkedHashMap<>();
    private volatile @Nullable Replicator replicator;
    private volatile ReplicationReport report;

    /**
     * It starts no thread yet. Half of the memory is the replicator's, and half is for calls.
     *
     * @param router returns the ports, by region, of a router that runs on the given loop
     */
    public RegionLinks(
            String region,
            SiteFingerprint site,
            List<RemoteRegionEntry> remotes,
            MemoryBudget memory,
            IntSupplier featureLevel,
            InstantSource agreedTime,
            Function<EventLoop, Function<String, RequestPort>> router) {
        this.region = region;
        this.remotes = remotes;
        memoryBytes = memory.replicationBytes();
        loop = new ConsumerLoop("replicator", featureLevel, agreedTime, router);
        gate = new LinkGate(region, new LinkPauses(loop.requestsIn(region)), loop.timer());
        this.site = site;
        duplicates = new DuplicateRegions(region);
        caughtUp = new CaughtUpCheck(loop.requestsIn(region), loop.timer(), System::nanoTime);
        report = new ReplicationReport(region, List.of(), List.of(), 0);
        for (RemoteRegionEntry remote : remotes) {
            RemoteRegionClient client =
                    new RemoteRegionClient(
                            new LinkKey(region, remote.region(), remote.secret()),
                            () -> gate.checkOpen(remote.region()),
                            memoryBytes / 2 / remotes.size());
            Optional<SSLSocketFactory> trust = trustOf(remote);
            remote.endpoints()
                    .forEach(url -> client.add(url, ClientConnection.Route.EXTERNAL, trust));
            clients.put(remote.region(), client);
        }
    }

    /** Throws a ConfigException if the file of an authority cannot be used. */
    public static void checkAuthorities(Settings settings) {
        settings.get(Setting.PEERS).forEach(RegionLinks::trustOf);
    }

    private static Optional<SSLSocketFactory> trustOf(RemoteRegionEntry remote) {
        return remote.authorityText()
                .map(pem -> CertificateFile.parse(pem, remote.authority().orElseThrow()))
                .map(CertificateFile::trusting);
    }

    /**
     * Directs the calls for all remote regions to this process's port. It is used if all regions
     * run in this process.
     */
    public void reachRemotesAt(URI own) {
        clients.values()
                .forEach(client ->
                        client.add(own, ClientConnection.Route.OWN_NODE, Optional.empty()));
    }

    /** Returns each remote region's keys and permissions for calls at the client port. */
    public List<RemoteAccess> accesses() {
        return remotes.stream()
                .map(remote ->
                        new RemoteAccess(
                                keysOfCallsFrom(remote),
                                remote::allows,
                                () -> gate.checkOpen(remote.region()),
                                caughtUp::problem))
                .toList();
    }

    private List<LinkKey> keysOfCallsFrom(RemoteRegionEntry remote) {
        return remote.acceptedSecrets().stream()
                .map(secret -> new LinkKey(remote.region(), region, secret))
                .toList();
    }

    /** Returns a view of the remote regions whose callbacks run on the given owner thread. */
    public RemoteRegions remoteRegionsFor(Executor owner) {
        return remotes.isEmpty() ? RemoteRegions.NONE : new OwnedRemoteRegions(owner);
    }

    private final class OwnedRemoteRegions implements RemoteRegions {
        private final Executor owner;

        OwnedRemoteRegions(Executor owner) {
            this.owner = owner;
        }

        @Override
        public String site() {
            return site.digest();
        }

        @Override
        public void noteDuplicate(String name) {
            duplicates.record(name, System.nanoTime());
        }

        @Override
        public List<String> regionsOf(String accountId) {
            return remotes.stream()
                    .filter(remote ->
                            accountId.equals(SystemAccount.ID) || remote.allows(accountId))
                    .map(RemoteRegionEntry::region)
                    .toList();
        }

        @Override
        public <R extends RemoteAnswer> void call(
                String remote,
                RemoteCall<R> call,
                Consumer<R> answered,
                Consumer<ApiError> failed) {
            Consumer<ApiError> failedLater = error -> owner.execute(() -> failed.accept(error));
            RemoteRegionClient client = clients.get(remote);
            if (client == null || !regionsOf(call.target().accountId()).contains(remote)) {
                RemoteRegions.NONE.call(remote, call, answered, failedLater);
            } else {
                client.call(
                        call, answer -> owner.execute(() -> answered.accept(answer)), failedLater);
            }
        }
    }

    public void start() {
        loop.after(
                remotes.isEmpty() ? START_WITHOUT_REMOTES_NANOS : 0,
                () -> {
                    Replicator created =
                            new Replicator(
                                    loop,
                                    loop.requestsIn(region),
                                    remoteRegionsFor(loop),
                                    UUID.randomUUID().toString(),
                                    memoryBytes / 2,
                                    new Replicator.Timing(
                                            JavaProperty.ROUND_MILLIS.number(),
                                            JavaProperty.KEEP_VERSIONS_MILLIS.number()));
                    replicator = created;
                    created.start();
                });
    }

    public void addTo(Scrape all) {
        report().addTo(all, links());
    }

    public List<Condition> conditions() {
        return Stream.of(
                        loop.conditions(),
                        report().conditions(links()),
                        duplicates.conditions(System.nanoTime()))
                .flatMap(List::stream)
                .toList();
    }

    private ReplicationReport report() {
        Replicator running = replicator;
        if (running != null) {
            report =
                    loop.ask(
                            () ->
                                    new ReplicationReport(
                                            region,
                                            loop.isStopped() ? List.of() : running.status(),
                                            running.ended(),
                                            running.heldBytes()),
                            report);
        }
        return report;
    }

    private List<ReplicationReport.LinkState> links() {
        List<ReplicationReport.LinkState> all = new ArrayList<>();
        clients.forEach((remote, client) ->
                all.add(
                        new ReplicationReport.LinkState(
                                remote,
                                gate.isPaused(remote),
                                client.problem(),
                                client.failures(),
                                client.heldBytes(),
                                client.clockOffsetMillis())));
        return all;
    }

    /**
     * Saves the cursors and gives up the leases, so that another process continues at once. Call it
     * once, while the routers still work.
     */
    public void releaseLeases() {
        Replicator running = replicator;
        if (running == null) {
            return;
        }
        CountDownLatch stopped = new CountDownLatch(1);
        loop.execute(() -> running.stop(stopped::countDown));
        try {
            if (!stopped.await(SAVING_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn(
                        "the replicator stops before all is saved; its last writes are sent again");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Aborts the calls in flight. Call it once. */
    @Override
    public void close() {
        loop.close(() -> {});
        clients.values().forEach(RemoteRegionClient::close);
    }
}
