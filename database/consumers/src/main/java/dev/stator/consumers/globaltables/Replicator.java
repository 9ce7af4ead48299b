package dev.stator.consumers.globaltables;

import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.consumers.streams.Leases;
import dev.stator.model.admin.ReplicationCall.EndedTable;
import dev.stator.model.admin.ReplicationCall.Lag;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.SystemAccount;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.globaltables.ListGlobalTablesRequest;
import dev.stator.router.operations.globaltables.ProgressStore;
import dev.stator.router.operations.globaltables.Staleness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the writes of this region's global tables to the other regions, and verifies them. A
 * process with a router has one, owned by one thread. It stays idle below the feature level of
 * global tables.
 *
 * <p>It runs the tables whose {@linkplain Leases lease} it holds. The lease only avoids double
 * work; see {@link Link} for what keeps a deposed process harmless.
 */
public final class Replicator {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PERIOD_MILLIS = 1_000;
    private static final long CHANGING_SPEEDUP = 5;

    /** Many tables are listed, ticked and polled less often, so that idle ones cost little. */
    private static final long LIST_MILLIS_PER_TABLE = 30;

    private static final long LIST_MILLIS_MAX = 10_000;
    private static final long LEASE_MILLIS_MAX = 2_000;

    private static final long TICK_NANOS_PER_TABLE = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long POLL_MILLIS_PER_LINK = 150;
    private static final long POLL_MILLIS_MAX = 30_000;
    private static final long FINDING_ALARM_MILLIS = TimeUnit.HOURS.toMillis(24);

    /**
     * @param roundMillis the least length of a round, and so the period of verifications
     * @param keepMillis for how long a table keeps its versions and tombstones after a removal
     */
    public record Timing(long roundMillis, long keepMillis) {
        public static final Timing DEFAULT = new Timing(TimeUnit.DAYS.toMillis(1));

        public Timing(long roundMillis) {
            this(roundMillis, TimeUnit.DAYS.toMillis(30));
        }
    }

    private final ReplicatorContext context;
    private final RequestPort requests;
    private final boolean hasRemotes;
    private final Leases leases;
    private final StateCleaner cleaner;
    private final Takeovers takeovers;
    private final RemovalMonitor removals;

    /** These maps are keyed by the id of this region's replica. */
    private SortedMap<String, GlobalTableState> tables = new TreeMap<>();

    private final SortedMap<String, TableReplication> replications = new TreeMap<>();
    private final Map<String, Long> unclaimedSinceNanos = new TreeMap<>();

    private long listedNanos;
    private long leasedNanos;

    private long terms;
    private boolean isListing;
    private boolean hasListed;
    private boolean isLeasing;
    private boolean isReadingRequests;

    /** Null until {@link #stop} is called. */
    private @Nullable Runnable stopped;

    /**
     * @param remoteRegions with {@link RemoteRegions#NONE}, it looks for tables only if some have
     *     been replicated
     * @param incarnationId differs for each incarnation of each process, such as a random UUID
     * @param memoryBytes bounds the encoded items that are being sent or compared
     */
    public Replicator(
            ConsumerPort port,
            RequestPort requests,
            RemoteRegions remoteRegions,
            String incarnationId,
            long memoryBytes,
            Timing timing) {
        ConsumerTable table = new ConsumerTable(requests);
        context =
                new ReplicatorContext(
                        port, table, remoteRegions, memoryBytes, timing.roundMillis());
        this.requests = requests;
        hasRemotes = !remoteRegions.equals(RemoteRegions.NONE);
        leases = new Leases(port, table, incarnationId, ProgressStore.LEASES);
        cleaner = new StateCleaner(context);
        takeovers = new Takeovers(context, leases);
        removals = new RemovalMonitor(context, timing.keepMillis());
        context.idlePollMillis = PERIOD_MILLIS;
        listedNanos = context.longAgoNanos();
        leasedNanos = listedNanos;
    }

    public void start() {
        tick();
    }

    /** Looks for changed tables at once, rather than within a second. */
    public void refresh() {
        listedNanos = context.longAgoNanos();
    }

    /**
     * Saves the cursors and gives up the leases. The ports must work until {@code stopped} is
     * called. The caller bounds its wait, since a cluster without a quorum saves nothing.
     */
    public void stop(Runnable stopped) {
        this.stopped = stopped;
        tables = new TreeMap<>();
        assign();
        context.port.after(0, this::endIfStopped);
    }

    /** Returns the tables that this process replicates, and those that none does. */
    public List<ReplicationStatus> status() {
        List<ReplicationStatus> all = new ArrayList<>();
        tables.forEach((id, listed) -> {
            TableReplication replication = replications.get(id);
            Long sinceNanos = unclaimedSinceNanos.get(id);
            if (replication != null && replication.isRunning()) {
                ReplicatedTable table = replication.status();
                for (PeerRegion remote : table.peers()) {
                    all.add(
                            statusOf(
                                    table,
                                    Staleness.withLag(
                                            remote,
                                            replication.inboundLinks(),
                                            listed.table(),
                                            context.port.wallMillis())));
                }
            } else if (sinceNanos != null) {
                for (GlobalTable.Replica remote : LocalReplica.globalOf(listed).remotes()) {
                    all.add(unclaimed(listed, remote, context.millisSince(sinceNanos)));
                }
            }
        });
        return all;
    }

    /** Returns the tables that have become regional, and wait for an operator. */
    public List<EndedTable> ended() {
        return removals.ended();
    }

    /** Returns how much of the memory is in use. */
    public long heldBytes() {
        return context.streamMemory.heldBytes() + context.passMemory.heldBytes();
    }

    private ReplicationStatus statusOf(ReplicatedTable table, PeerRegion remote) {
        long dayAgoMillis = context.port.wallMillis() - FINDING_ALARM_MILLIS;
        return new ReplicationStatus(
                table.account(),
                table.table(),
                remote.region(),
                remote.state(),
                remote.latencyMillis(),
                remote.pendingRecords(),
                remote.findingCount(),
                remote.findings().stream().anyMatch(it -> it.found().toEpochMilli() > dayAgoMillis),
                table.roundOverdue(),
                remote.lag());
    }

    private static ReplicationStatus unclaimed(
            GlobalTableState listed, GlobalTable.Replica remote, long millis) {
        return new ReplicationStatus(
                listed.table().accountId(),
                listed.table().name(),
                remote.region(),
                State.NOT_RUNNING,
                millis,
                0,
                0,
                false,
                false,
                Lag.NONE);
    }

    private void tick() {
        if (stopped != null) {
            return;
        }
        boolean isNeeded =
                hasRemotes
                        || !tables.isEmpty()
                        || !cleaner.storedIds().isEmpty()
                        || !removals.isIdle()
                        || (!hasListed && context.port.featureLevel() >= FeatureLevel.FAILBACK);
        long tickNanos = Math.max(TICK_NANOS, replications.size() * TICK_NANOS_PER_TABLE);
        context.port.after(isNeeded ? tickNanos : 10 * TICK_NANOS, this::tick);
        if (context.port.featureLevel() < FeatureLevel.GLOBAL_TABLES) {
            return;
        }
        cleaner.tick();
        boolean isChanging = replications.values().stream().anyMatch(TableReplication::isChanging);
        long idleMillis =
                Math.clamp(tables.size() * LIST_MILLIS_PER_TABLE, PERIOD_MILLIS, LIST_MILLIS_MAX);
        long listMillis = isChanging ? idleMillis / CHANGING_SPEEDUP : idleMillis;
        if (isNeeded && !isListing && context.millisSince(listedNanos) >= listMillis) {
            isListing = true;
            listedNanos = context.port.nowNanos();
            list(0, new ArrayList<>(), cleaner.storedIds());
        }
        if (context.millisSince(leasedNanos) >= Math.min(idleMillis, LEASE_MILLIS_MAX)) {
            lease();
        }
        replications.values().forEach(replication -> replication.tick());
        takeovers.tick(tables);
    }

    /**
     * @param storedIds the replicas that had a state before the listing began
     */
    private void list(long afterId, List<GlobalTableState> listed, List<String> storedIds) {
        requests.run(
                SystemAccount.ID,
                new ListGlobalTablesRequest(afterId),
                response -> {
                    ListGlobalTablesRequest.Response page =
                            (ListGlobalTablesRequest.Response) response;
                    listed.addAll(page.tables());
                    if (page.hasMore()) {
                        list(page.tables().getLast().table().id().value(), listed, storedIds);
                    } else if (stopped == null) {
                        isListing = false;
                        hasListed = true;
                        SortedMap<String, GlobalTableState> found = new TreeMap<>();
                        listed.stream()
                                .filter(GlobalTableState::isGlobal)
                                .forEach(it -> found.put(LocalReplica.globalOf(it).own().id(), it));
                        removals.onListed(listed.stream().map(GlobalTableState::table).toList());
                        cleaner.remove(
                                storedIds.stream().filter(id -> !found.containsKey(id)).toList());
                        onListed(found);
                    }
                },
                _ -> isListing = false);
    }

    private void onListed(SortedMap<String, GlobalTableState> found) {
        if (!found.keySet().containsAll(tables.keySet())) {
            cleaner.refreshSoon();
        }
        boolean hasNew = !tables.keySet().containsAll(found.keySet());
        tables = found;
        Map<String, Integer> shared = new TreeMap<>();
        found.values()
                .forEach(it ->
                        LocalReplica.globalOf(it)
                                .remotes()
                                .forEach(remote -> shared.merge(remote.region(), 1, Integer::sum)));
        context.sharedTables = shared;
        assign();
        replications.forEach((id, replication) -> {
            GlobalTableState listed = found.get(id);
            if (listed != null) {
                replication.follow(listed);
            }
        });
        if (hasNew) {
            lease();
        }
    }

    private void lease() {
        if (isLeasing) {
            return;
        }
        isLeasing = true;
        leasedNanos = context.port.nowNanos();
        readRequests();
        leases.refresh(
                this::wantedLeases,
                () -> {
                    isLeasing = false;
                    assign();
                });
    }

    /** A process that knows and reaches all of a table's regions is preferred. */
    private Map<String, Boolean> wantedLeases() {
        Map<String, Boolean> wanted = new TreeMap<>();
        tables.forEach((id, listed) -> {
            List<String> known = context.remoteRegions.regionsOf(listed.table().accountId());
            List<GlobalTable.Replica> remotes = LocalReplica.globalOf(listed).remotes();
            TableReplication replication = replications.get(id);
            boolean reaches =
                    (replication != null && replication.isRunning() && leases.holds(id))
                            ? !replication.isAnyRemoteDownFor(Takeovers.OFFER_MILLIS)
                            : takeovers.mayClaim(id);
            wanted.put(
                    id,
                    reaches
                            && remotes.stream()
                                    .allMatch(remote -> known.contains(remote.region())));
        });
        return wanted;
    }

    /** Starts and closes replications, so that they match the tables and the leases. */
    private void assign() {
        replications.forEach((id, replication) -> {
            if (!tables.containsKey(id) || !leases.holds(id)) {
                replication.close();
            }
        });
        replications.values().removeIf(TableReplication::hasEnded);
        unclaimedSinceNanos.keySet().retainAll(tables.keySet());
        List<String> regions = new ArrayList<>();
        tables.forEach((id, listed) -> {
            if (leases.holds(id)) {
                replications.computeIfAbsent(
                        id,
                        _ -> new TableReplication(context, listed, nextHolder(), this::refresh));
                LocalReplica.globalOf(listed)
                        .remotes()
                        .forEach(remote -> regions.add(remote.region()));
            }
            TableReplication replication = replications.get(id);
            if (leases.isHeldByAnother(id) || (replication != null && replication.isRunning())) {
                unclaimedSinceNanos.remove(id);
            } else {
                unclaimedSinceNanos.putIfAbsent(id, context.port.nowNanos());
            }
        });
        int count = (int) regions.stream().distinct().count();
        context.streamMemory.divideAmong(count);
        context.passMemory.divideAmong(count);
        context.idlePollMillis =
                Math.clamp(regions.size() * POLL_MILLIS_PER_LINK, PERIOD_MILLIS, POLL_MILLIS_MAX);
    }

    private String nextHolder() {
        return leases.id() + "/" + ++terms;
    }

    /**
     * Reads the requests for verifications. Also creates the internal table, for the first global
     * table of a cluster.
     */
    private void readRequests() {
        if (tables.isEmpty() || isReadingRequests) {
            return;
        }
        isReadingRequests = true;
        StateCleaner.readAll(
                context.table,
                ProgressStore.requestKey(""),
                item -> {
                    TableReplication replication =
                            replications.get(ConsumerTable.ItemKey.of(item).sort());
                    if (replication != null) {
                        replication.request(ConsumerTable.number(item, ProgressStore.REQUEST));
                    }
                },
                error -> {
                    isReadingRequests = false;
                    if (error.orElse(null) instanceof ApiError.ResourceNotFound) {
                        context.table.create(() -> {}, _ -> {});
                    }
                });
    }

    private void endIfStopped() {
        assign();
        if (stopped != null && replications.isEmpty() && !isLeasing && leases.id().isEmpty()) {
            stopped.run();
            return;
        }
        if (replications.isEmpty()) {
            lease();
        }
        context.port.after(TICK_NANOS / 10, this::endIfStopped);
    }
}
