package dev.stator.controlplane.memds;

import dev.stator.model.Bytes;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Gac;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.MetadataMessage.AskUsage;
import dev.stator.protocol.messages.MetadataMessage.CapacityReported;
import dev.stator.protocol.messages.MetadataMessage.CompareRoutes;
import dev.stator.protocol.messages.MetadataMessage.ContentsCounted;
import dev.stator.protocol.messages.MetadataMessage.FindGroup;
import dev.stator.protocol.messages.MetadataMessage.FindPartition;
import dev.stator.protocol.messages.MetadataMessage.FindTable;
import dev.stator.protocol.messages.MetadataMessage.GroupFound;
import dev.stator.protocol.messages.MetadataMessage.GroupsEnded;
import dev.stator.protocol.messages.MetadataMessage.PartitionFound;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.ProgressReported;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.messages.MetadataMessage.PushNodes;
import dev.stator.protocol.messages.MetadataMessage.PushProvisioned;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.PushSplits;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.ReplicasHeld;
import dev.stator.protocol.messages.MetadataMessage.RoutesCompared;
import dev.stator.protocol.messages.MetadataMessage.TableChunk;
import dev.stator.protocol.messages.MetadataMessage.TableFound;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import dev.stator.protocol.messages.MetadataMessage.TablesApplied;
import dev.stator.protocol.messages.MetadataMessage.UsageReported;
import dev.stator.protocol.messages.TokenMessage.AskTokens;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A MemDS node, which holds all routing metadata in memory (ATC'22, section 6.6). It decides
 * nothing and stores nothing: after a restart it receives everything again. One thread owns it.
 *
 * <p>Auto-admin pushes the tables, and storage nodes report splits and leaders. Missed leaders are
 * {@linkplain RouteRepair fetched from other MemDS nodes}.
 *
 * <ul>
 *   <li>A push from an older term, or one that a later push has overtaken, is dropped and not
 *       confirmed. So a deposed auto-admin cannot bring back a removed table, and no tombstones are
 *       needed.
 *   <li>A push carries a page with all tables in a range of identifiers, which may be empty. The
 *       node drops any other table in that range, which repairs every difference over time.
 *   <li>From feature level 6 on, a push has table headers and chunks of their partitions, and
 *       routers get the headers. An answer about a partition that has not arrived yet is flagged as
 *       not current.
 *   <li>A node without the MemDS role gets empty pushes, and drops what it holds. Its confirmations
 *       serve as heartbeats.
 * </ul>
 *
 * <p>A router may conclude that a table does not exist only from a node that is current. The node
 * is in one of three states:
 *
 * <ul>
 *   <li><em>Not ready</em>, until the pages of the current term have covered all identifiers.
 *   <li><em>Current</em>, while it holds a lease. The lease lasts {@link #LEASE_NANOS} from its
 *       confirmation of a push after which it had all tables. It is valid only once auto-admin has
 *       confirmed its leadership after that push.
 *   <li><em>Ready without a lease</em>, as when the node or its auto-admin is cut off. It still
 *       answers, and flags the answers as possibly stale, for the case that no node is current.
 * </ul>
 *
 * <p>Auto-admin reports no change as complete while a current node could still deny a new table or
 * return a deleted one.
 */
public final class MemDs {
    /**
     * How long the node counts as current after it was known to have all tables, by its own clock.
     */
    public static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final TablePage ALL_GONE =
            new TablePage(TablePage.START, TablePage.END, List.of());

    private final Address self;
    private final Consumer<Envelope> send;
    private final Runnable tablesChanged;
    private final RoutingTable tables = new RoutingTable();
    private final RouteRepair repair;

    /** Global admission control, which shares only the address and the thread with MemDS. */
    private final Gac gac;

    /** When the latest pushes of this term were answered, by their call identifiers. */
    private final NavigableMap<Long, Long> answeredAtNanos = new TreeMap<>();

    /** The latest time at which this node is known to have had all tables. */
    private @Nullable Long currentAtNanos;

    /**
     * The ballot of the auto-admin whose pushes are accepted. No two auto-admins have the same
     * ballot.
     */
    private Ballot leadership = Ballot.NONE;

    private long lastPush;
    private TableId coveredUpTo = TablePage.START;
    private boolean ready;

    /** Whether a push with chunks has arrived, which shows that feature level 6 is in force. */
    private boolean hasChunks;

    private long lookups;

    /**
     * Creates an empty node.
     *
     * @param tablesChanged is called after any table has changed and before the push is confirmed,
     *     so that routers in the same process stop using their cached metadata
     */
    public MemDs(Address self, Consumer<Envelope> send, Runnable tablesChanged) {
        this.self = self;
        this.send = send;
        this.tablesChanged = tablesChanged;
        this.repair = new RouteRepair(self, send, tables.partitions());
        this.gac = new Gac(self, send);
    }

    /** Sets the nodes of the cluster. */
    public void setNodes(List<ClusterNode> nodes) {
        repair.setNodes(nodes);
    }

    /** Advances the time. It must be called at least once a second. */
    public void tick(long nowNanos) {
        gac.tick(nowNanos);
        if (ready && hasChunks) {
            repair.tick(nowNanos);
        }
    }

    /** Handles a message, and answers it if it is a request. */
    public void receive(Envelope envelope, long nowNanos) {
        if (envelope.message() instanceof MetadataMessage message) {
            receive(envelope.from(), message, nowNanos);
        } else if (envelope.message() instanceof AskTokens ask) {
            gac.receive(envelope.from(), ask, nowNanos);
        } else {
            throw new IllegalArgumentException("not for MemDS: " + envelope);
        }
    }

    private void receive(Address from, MetadataMessage message, long nowNanos) {
        switch (message) {
            case FindTable(long callId, String accountId, String name) ->
                    answerLookup(
                            from,
                            new TableFound(
                                    callId, tables.find(accountId, name), isCurrent(nowNanos)));
            case FindPartition(long callId, TableId table, var selector) -> {
                Optional<PartitionRoute> route = find(table, selector);
                boolean isPending = route.isEmpty() && tables.has(table);
                answerLookup(
                        from, new PartitionFound(callId, route, !isPending && isCurrent(nowNanos)));
            }
            case FindGroup(long callId, TableId table, GroupId group) ->
                    answerLookup(
                            from, new GroupFound(callId, tables.partitions().find(table, group)));
            case PushTables push -> apply(from, push, List.of(), nowNanos);
            case PushChunks(PushTables headers, List<TableChunk> chunks) -> {
                hasChunks = true;
                apply(from, headers, chunks, nowNanos);
            }
            case PushRoutes(var routes) ->
                    routes.forEach(route -> tables.partitions().put(route, true));
            case PushSplits(var splits) -> splits.forEach(tables.partitions()::put);
            case CompareRoutes request -> {
                // A node that is not ready differs nearly everywhere, and has no routes to offer.
                if (ready) {
                    answer(from, repair.answer(request));
                }
            }
            case RoutesCompared answer -> repair.answered(from, answer, nowNanos);
            case ReplicasHeld _,
                    GroupsEnded _,
                    ProgressReported _,
                    AskUsage _,
                    UsageReported _,
                    PushProvisioned _,
                    CapacityReported _,
                    PushNodes _,
                    ContentsCounted _,
                    TablesApplied _,
                    TableFound _,
                    GroupFound _,
                    PartitionFound _ ->
                    throw new IllegalArgumentException("not for MemDS: " + message);
        }
    }

    private void answerLookup(Address router, MetadataMessage found) {
        lookups++;
        answer(router, found);
    }

    /** Returns how many lookups of tables and partitions routers have sent. */
    public long lookups() {
        return lookups;
    }

    private void answer(Address to, MetadataMessage message) {
        send.accept(new Envelope(self, to, message));
    }

    /**
     * Returns whether this node is ready and holds a lease, so that its set of tables is
     * authoritative.
     */
    public boolean isCurrent(long nowNanos) {
        return ready && currentAtNanos != null && nowNanos - currentAtNanos < LEASE_NANOS;
    }

    private void apply(Address from, PushTables push, List<TableChunk> chunks, long nowNanos) {
        Ballot sender = new Ballot(push.term(), from.node());
        boolean isNewTerm = sender.isAbove(leadership);
        if (!isNewTerm && (!sender.equals(leadership) || push.callId() < lastPush)) {
            return;
        }
        if (isNewTerm) {
            leadership = sender;
            gac.reportTo(from);
            coveredUpTo = TablePage.START;
            ready = false;
            answeredAtNanos.clear();
        } else if (push.callId() == lastPush) {
            answer(from, new TablesApplied(lastPush, push.term(), ready));
            return;
        }
        lastPush = push.callId();
        renewLease(push.confirmedCallId(), nowNanos);
        long changesBefore = tables.changes();
        push.removed().forEach(tables::remove);
        push.changed().forEach(tables::put);
        apply(push.page(), chunks);
        if (tables.changes() != changesBefore) {
            tablesChanged.run();
        }
        answer(from, new TablesApplied(lastPush, push.term(), ready));
    }

    private void renewLease(long callId, long nowNanos) {
        Long answered = answeredAtNanos.get(callId);
        if (answered != null) {
            currentAtNanos = answered;
        }
        answeredAtNanos.headMap(callId, true).clear();
        answeredAtNanos.values().removeIf(at -> nowNanos - at >= LEASE_NANOS);
        answeredAtNanos.put(lastPush, nowNanos);
    }

    private void apply(TablePage page, List<TableChunk> chunks) {
        if (page.equals(TablePage.NOTHING)) {
            tables.replace(ALL_GONE);
            coveredUpTo = TablePage.START;
            ready = false;
            return;
        }
        tables.replace(page);
        chunks.forEach(tables::put);
        boolean extendsCoverage =
                page.after().compareTo(coveredUpTo) <= 0 && page.upTo().compareTo(coveredUpTo) > 0;
        if (extendsCoverage && hasAllPartitions(page, chunks)) {
            coveredUpTo = page.upTo();
        }
        if (coveredUpTo.equals(TablePage.END)) {
            ready = true;
        }
    }

    /**
     * Returns whether the page's tables are complete. The node may have restarted between two
     * chunks of a table.
     */
    private boolean hasAllPartitions(TablePage page, List<TableChunk> chunks) {
        return chunks.stream()
                .filter(chunk -> chunk.table().compareTo(page.after()) > 0)
                .filter(chunk -> chunk.table().compareTo(page.upTo()) <= 0)
                .allMatch(tables::isComplete);
    }

    /** Returns whether the current auto-admin has pushed all tables. */
    public boolean isReady() {
        return ready;
    }

    /** Returns a table with its known partitions. */
    public Optional<TableDescriptor> find(String accountId, String tableName) {
        return tables.find(accountId, tableName).map(tables::withPartitions);
    }

    /** Returns the route of the partition that holds a key of a table. */
    public Optional<PartitionRoute> find(
            TableId table, MetadataMessage.PartitionSelector selector) {
        return tables.partitions().find(table, selector);
    }

    /** Returns the tables with the lowest identifiers. They may lack their partitions. */
    public List<TableDescriptor> firstHeaders(int count) {
        return tables.first(count);
    }

    public Optional<TableDescriptor> header(TableId table) {
        return tables.find(table);
    }

    public Optional<TableDescriptor> header(String accountId, String tableName) {
        return tables.find(accountId, tableName);
    }

    /**
     * Returns the highest group identifier that this node has ever known; zero before the first.
     */
    public long lastGroup() {
        return tables.partitions().lastGroup();
    }

    public int tableCount() {
        return tables.size();
    }

    /** Returns a digest that is equal on MemDS nodes with the same contents. */
    public Bytes digest() {
        return tables.digest();
    }
}
