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
import dev.stator.protocol.messages.MetadataMessage.ProgressTold;
import dev.stator.protocol.messages.MetadataMessage.PushNodes;
import dev.stator.protocol.messages.MetadataMessage.PushPieces;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.PushSplits;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.ReplicasHeld;
import dev.stator.protocol.messages.MetadataMessage.RoutesCompared;
import dev.stator.protocol.messages.MetadataMessage.TableFound;
import dev.stator.protocol.messages.MetadataMessage.TablePiece;
import dev.stator.protocol.messages.MetadataMessage.TableSlice;
import dev.stator.protocol.messages.MetadataMessage.TablesTaken;
import dev.stator.protocol.messages.MetadataMessage.UsageTold;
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
 *       counts for {@link #DENIAL_NANOS} only from an answer after which it knew everything, and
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
    public static final long DENIAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final TableSlice ALL_GONE =
            new TableSlice(TableSlice.START, TableSlice.END, List.of());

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
    private TableId coveredUpTo = TableSlice.START;
    private boolean ready;

    /** Whether it was told pieces, so that feature level 6 is in force. */
    private boolean hasPieces;

    private long questions;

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
    public void become(List<ClusterNode> nodes) {
        repair.become(nodes);
    }

    /** Time passed. To be called every second, or more often. */
    public void tick(long nowNanos) {
        gac.tick(nowNanos);
        if (ready && hasPieces) {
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
                    tell(
                            from,
                            new TableFound(
                                    callId, tables.find(accountId, name), isCurrent(nowNanos)));
            case FindPartition(long callId, TableId table, var spot) -> {
                Optional<PartitionRoute> route = find(table, spot);
                boolean isYetToCome = route.isEmpty() && tables.has(table);
                tell(from, new PartitionFound(callId, route, !isYetToCome && isCurrent(nowNanos)));
            }
            case FindGroup(long callId, TableId table, GroupId group) ->
                    tell(from, new GroupFound(callId, tables.partitions().find(table, group)));
            case PushTables push -> take(from, push, List.of(), nowNanos);
            case PushPieces(PushTables outlines, List<TablePiece> pieces) -> {
                hasPieces = true;
                take(from, outlines, pieces, nowNanos);
            }
            case PushRoutes(var routes) ->
                    routes.forEach(route -> tables.partitions().put(route, true));
            case PushSplits(var splits) -> splits.forEach(tables.partitions()::put);
            case CompareRoutes question -> {
                if (ready) { // Else nearly everything differs, and it has nothing to give.
                    answer(from, repair.answer(question));
                }
            }
            case RoutesCompared answer -> repair.answered(from, answer, nowNanos);
            case ReplicasHeld _,
                    GroupsEnded _,
                    ProgressTold _,
                    AskUsage _,
                    UsageTold _,
                    PushNodes _,
                    ContentsCounted _,
                    TablesTaken _,
                    TableFound _,
                    GroupFound _,
                    PartitionFound _ ->
                    throw new IllegalArgumentException("not for MemDS: " + message);
        }
    }

    private void tell(Address router, MetadataMessage found) {
        questions++;
        answer(router, found);
    }

    /** How many tables and partitions routers have asked for. */
    public long questions() {
        return questions;
    }

    private void answer(Address to, MetadataMessage message) {
        send.accept(new Envelope(self, to, message));
    }

    /** Whether it knows which tables there are, and which not. */
    public boolean isCurrent(long nowNanos) {
        return ready && currentAtNanos != null && nowNanos - currentAtNanos < DENIAL_NANOS;
    }

    private void take(Address from, PushTables push, List<TablePiece> pieces, long nowNanos) {
        Ballot sender = new Ballot(push.term(), from.node());
        boolean begins = sender.isAbove(leadership);
        if (!begins && (!sender.equals(leadership) || push.callId() < lastPush)) {
            return;
        }
        if (begins) {
            leadership = sender;
            gac.reportTo(from);
            coveredUpTo = TableSlice.START;
            ready = false;
            answeredAtNanos.clear();
        } else if (push.callId() == lastPush) {
            answer(from, new TablesTaken(lastPush, push.term(), ready));
            return;
        }
        lastPush = push.callId();
        prove(push.provenCallId(), nowNanos);
        long changesBefore = tables.changes();
        push.removed().forEach(tables::remove);
        push.changed().forEach(tables::put);
        take(push.slice(), pieces);
        if (tables.changes() != changesBefore) {
            tablesChanged.run();
        }
        answer(from, new TablesTaken(lastPush, push.term(), ready));
    }

    private void prove(long callId, long nowNanos) {
        Long answered = answeredAtNanos.get(callId);
        if (answered != null) {
            currentAtNanos = answered;
        }
        answeredAtNanos.headMap(callId, true).clear();
        answeredAtNanos.values().removeIf(at -> nowNanos - at >= DENIAL_NANOS);
        answeredAtNanos.put(lastPush, nowNanos);
    }

    private void take(TableSlice slice, List<TablePiece> pieces) {
        if (slice.equals(TableSlice.NOTHING)) {
            tables.replace(ALL_GONE);
            coveredUpTo = TableSlice.START;
            ready = false;
            return;
        }
        tables.replace(slice);
        pieces.forEach(tables::put);
        boolean goesOn =
                slice.after().compareTo(coveredUpTo) <= 0
                        && slice.upTo().compareTo(coveredUpTo) > 0;
        if (goesOn && hasAllPartitions(slice, pieces)) {
            coveredUpTo = slice.upTo();
        }
        if (coveredUpTo.equals(TableSlice.END)) {
            ready = true;
        }
    }

    /** It may have been started anew between two pieces of a table. */
    private boolean hasAllPartitions(TableSlice slice, List<TablePiece> pieces) {
        return pieces.stream()
                .filter(piece -> piece.table().compareTo(slice.after()) > 0)
                .filter(piece -> piece.table().compareTo(slice.upTo()) <= 0)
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
    public Optional<PartitionRoute> find(TableId table, MetadataMessage.Spot spot) {
        return tables.partitions().find(table, spot);
    }

    /** The tables with the lowest identifiers. They may lack their partitions. */
    public List<TableDescriptor> firstOutlines(int count) {
        return tables.first(count);
    }

    public Optional<TableDescriptor> outline(TableId table) {
        return tables.find(table);
    }

    public Optional<TableDescriptor> outline(String accountId, String tableName) {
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
