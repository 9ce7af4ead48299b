package dev.stator.controlplane.memds;

import dev.stator.model.Bytes;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Gac;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.MetadataMessage.AskUsage;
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
 * A MemDS node: all routing metadata in memory, lost when the process ends and told anew (ATC'22,
 * section 6.6). It decides nothing. Auto-admin tells it the tables, in one stream of pushes per
 * auto-admin:
 *
 * <ul>
 *   <li>A push of an older term, or one that a later push of its term overtook, is dropped whole
 *       and not confirmed. So an auto-admin that was deposed cannot bring back what its successor
 *       removed, and no list of removed tables has to be kept.
 *   <li>Every push carries all tables of one slice of the identifiers; what this node holds beyond
 *       them is dropped. Slice by slice that removes whatever went wrong.
 *   <li>From feature level 6 on a push has the outlines of its tables, and some of their
 *       partitions. Routers are then told outlines. Of a partition that is yet to come, the node
 *       says that it is not ready.
 *   <li>It is ready once the slices of the present term have covered everything. Until then it says
 *       so, and its not knowing a table means nothing.
 *   <li>Nor does it mean anything where the node is cut off, or its auto-admin is. So what it knows
 *       counts for {@link #LEASE_NANOS} only from an answer after which it knew everything, and
 *       only if auto-admin has proved since then that it still leads. Auto-admin says of no change
 *       that it is done while a node might yet deny a new table, or name one that is no more. What
 *       it knows besides it tells for ever, and says that it may be out of date: where no node
 *       knows better, that is better than nothing.
 *   <li>A node without the role is told of nothing, and forgets what it has known. It confirms that
 *       like any push, by which auto-admin sees that the node is there.
 * </ul>
 *
 * Storage nodes tell it of splits, and who leads the groups. The leaders that it has missed it
 * {@linkplain RouteRepair takes from other MemDS nodes}. Owned by one thread.
 */
public final class MemDs {
    /** By the clock of the MemDS node. */
    public static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final TablePage ALL_GONE =
            new TablePage(TablePage.START, TablePage.END, List.of());

    private final Address self;
    private final Consumer<Envelope> send;
    private final Runnable tablesChanged;
    private final RoutingTable tables = new RoutingTable();
    private final RouteRepair repair;

    /** Shares the address and the thread of MemDS, and nothing else. */
    private final Gac gac;

    /** When the latest pushes of this term were answered, by their call identifiers. */
    private final NavigableMap<Long, Long> answeredAtNanos = new TreeMap<>();

    /** The latest moment at which it is known to have known everything. */
    private @Nullable Long currentAtNanos;

    /** In which the auto-admin leads that was heard last: its own, so no two have the same. */
    private Ballot leadership = Ballot.NONE;

    private long lastPush;
    private TableId coveredUpTo = TablePage.START;
    private boolean ready;

    /** Whether it was told pieces, so that feature level 6 is in force. */
    private boolean hasChunks;

    private long lookups;

    /**
     * @param tablesChanged called when it has learnt of a change of any table, before it confirms
     *     that: routers that share the process then use nothing that they were told before
     */
    public MemDs(Address self, Consumer<Envelope> send, Runnable tablesChanged) {
        this.self = self;
        this.send = send;
        this.tablesChanged = tablesChanged;
        this.repair = new RouteRepair(self, send, tables.partitions());
        this.gac = new Gac(self, send);
    }

    /** The cluster has these nodes from now on. */
    public void setNodes(List<ClusterNode> nodes) {
        repair.setNodes(nodes);
    }

    /** Time passed. To be called every second, or more often. */
    public void tick(long nowNanos) {
        gac.tick(nowNanos);
        if (ready && hasChunks) {
            repair.tick(nowNanos);
        }
    }

    /** Takes a message in, and answers it if it wants an answer. */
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
                if (ready) { // Else nearly everything differs, and it has nothing to give.
                    answer(from, repair.answer(request));
                }
            }
            case RoutesCompared answer -> repair.answered(from, answer, nowNanos);
            case ReplicasHeld _,
                    GroupsEnded _,
                    ProgressReported _,
                    AskUsage _,
                    UsageReported _,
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

    /** How many tables and partitions routers have asked for. */
    public long lookups() {
        return lookups;
    }

    private void answer(Address to, MetadataMessage message) {
        send.accept(new Envelope(self, to, message));
    }

    /** Whether it knows which tables there are, and which not. */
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

    /** It may have been started anew between two pieces of a table. */
    private boolean hasAllPartitions(TablePage page, List<TableChunk> chunks) {
        return chunks.stream()
                .filter(chunk -> chunk.table().compareTo(page.after()) > 0)
                .filter(chunk -> chunk.table().compareTo(page.upTo()) <= 0)
                .allMatch(tables::isComplete);
    }

    /** Whether the present auto-admin has told it of everything. */
    public boolean isReady() {
        return ready;
    }

    /** A table with the partitions that are known of it. */
    public Optional<TableDescriptor> find(String accountId, String tableName) {
        return tables.find(accountId, tableName).map(tables::withPartitions);
    }

    /** Where a key of a table is. */
    public Optional<PartitionRoute> find(
            TableId table, MetadataMessage.PartitionSelector selector) {
        return tables.partitions().find(table, selector);
    }

    /** The tables with the lowest identifiers. They may lack their partitions. */
    public List<TableDescriptor> firstHeaders(int count) {
        return tables.first(count);
    }

    public Optional<TableDescriptor> header(TableId table) {
        return tables.find(table);
    }

    public Optional<TableDescriptor> header(String accountId, String tableName) {
        return tables.find(accountId, tableName);
    }

    /** The highest group of any table that it knows or has known; zero before the first. */
    public long lastGroup() {
        return tables.partitions().lastGroup();
    }

    public int tableCount() {
        return tables.size();
    }

    /** Two MemDS nodes that know the same have the same digest. */
    public Bytes digest() {
        return tables.digest();
    }
}
