package dev.stator.controlplane.autoadmin.memds;

import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.reports.FailureDetector;
import dev.stator.controlplane.autoadmin.reports.KnownReports;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PushPieces;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.TablePiece;
import dev.stator.protocol.messages.MetadataMessage.TableSlice;
import dev.stator.protocol.messages.MetadataMessage.TablesTaken;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.scheduling.Agenda;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Tells every MemDS node which tables take requests. Other nodes get empty pushes, which serve as
 * heartbeats for the {@link FailureDetector}.
 *
 * <p>At most one push to each node is in flight. It carries the changes that the node has not
 * confirmed, and the next slice of all tables. So a node that was away or has restarted learns
 * everything in time, by the same work as a node that missed nothing (constant work). A node that
 * reports incomplete knowledge gets slice after slice without a pause. From feature level 6 on, a
 * table that does not fit into a push continues in the next one.
 */
public final class MemDsFeed {
    public static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A push that is not confirmed within this time and a round trip counts as lost. */
    static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /**
     * Each late answer doubles a node's timeout up to this, and each prompt one halves it again.
     */
    static final long TIMEOUT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final Address self;
    private final long term;
    private final Agenda agenda;
    private final FailureDetector failures;
    private final LongSupplier callIds;
    private final KnownReports<GroupRoute> routes;
    private final Consumer<Envelope> send;
    private final IntSupplier level;
    private final long timeoutNanos;
    private final NavigableMap<TableId, PublishedTable> published = new TreeMap<>();
    private final NavigableMap<NodeId, Listener> listeners = new TreeMap<>();
    private long changes;
    private boolean isStarted;

    /**
     * The tables that were published before the start. Slices alone carry them, until they change
     * or a work waits for them. The set is never iterated.
     */
    private final Set<TableId> inherited = new HashSet<>();

    /**
     * The auto-admin that sends the pushes, and its means of sending.
     *
     * @param level supplies the feature level that is in force
     */
    public record Voice(
            Address self,
            long term,
            LongSupplier callIds,
            Consumer<Envelope> send,
            IntSupplier level,
            long roundTripNanos) {}

    /** A range of a table's change numbers: above the first, up to and including the second. */
    private record Changes(long after, long upTo) {}

    /**
     * The position of the slices in the list of tables.
     *
     * @param tables all tables up to this one were sent
     * @param next the table that was sent in part
     * @param change the partitions of that table were sent up to this change number
     */
    private record Cursor(TableId tables, TableId next, long change) {
        static final Cursor START = after(TableSlice.START);

        static Cursor after(TableId table) {
            return new Cursor(table, TableSlice.START, 0);
        }
    }

    public MemDsFeed(
            Voice voice,
            Agenda agenda,
            FailureDetector failures,
            KnownReports<GroupRoute> routes,
            List<ClusterNode> nodes) {
        this.self = voice.self();
        this.term = voice.term();
        this.callIds = voice.callIds();
        this.send = voice.send();
        this.level = voice.level();
        this.timeoutNanos = TIMEOUT_NANOS + voice.roundTripNanos();
        this.agenda = agenda;
        this.failures = failures;
        this.routes = routes;
        become(nodes);
    }

    /** Sets the nodes of the cluster. A new node knows no table yet. */
    public void become(List<ClusterNode> nodes) {
        Set<NodeId> present = new TreeSet<>();
        for (ClusterNode node : nodes) {
            present.add(node.node());
            listeners.computeIfAbsent(node.node(), Listener::new).become(node.has(NodeRole.MEMDS));
        }
        listeners.keySet().retainAll(present);
        failures.watch(present);
    }

    /**
     * Treats a node as one without MemDS, until the next call of {@link #become}.
     *
     * @return whether it has stopped denying that tables exist; call again until it has
     */
    public boolean empty(NodeId node) {
        Listener listener = listeners.get(node);
        if (listener == null) {
            return true;
        }
        listener.become(false);
        if (!listener.mayKnowTables() || failures.isAway(node)) {
            return true;
        }
        listener.pushIfIdle();
        return false;
    }

    /**
     * Called when all tables are published. A slice claims to name them all, so none is sent
     * before.
     */
    public void start() {
        isStarted = true;
        failures.tick();
    }

    /** Publishes that the table takes requests, in the state of this record. */
    public void publish(TableRecord record) {
        // The version is not enough: a record announced in advance may differ from the stored one.
        PublishedTable table = published.get(record.id());
        if (table == null || !record.equals(table.record())) {
            long before = changes;
            published
                    .computeIfAbsent(record.id(), _ -> new PublishedTable(record, routes, level))
                    .become(record, () -> ++changes);
            if (isStarted) {
                changed(record.id(), inherited.remove(record.id()) ? 0 : before);
            } else {
                inherited.add(record.id());
            }
        }
    }

    /** Publishes that the table takes no requests. */
    public void withdraw(TableId table) {
        published.remove(table);
        inherited.remove(table);
        changed(table, changes);
    }

    private void changed(TableId table, long after) {
        Changes latest = new Changes(after, ++changes);
        for (Listener listener : listeners.values()) {
            if (listener.mayKnowTables()) {
                listener.unconfirmed.merge(
                        table, latest, (earlier, _) -> new Changes(earlier.after(), latest.upTo()));
                // The push waits for the end of this step: a slice claims to name all tables, and
                // this table may be the first of many that were just read.
                agenda.next(listener::pushIfIdle);
            }
        }
    }

    /**
     * Returns whether every MemDS node has confirmed the table's last change or is away. A node
     * that is away has stopped denying that tables exist.
     */
    public boolean isTold(TableId table) {
        if (inherited.remove(table)) {
            changed(table, 0);
        }
        for (Listener listener : listeners.values()) {
            if (listener.unconfirmed.containsKey(table) && !failures.isAway(listener.node)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Begins a proof of leadership. If it succeeds, the pushes confirmed so far count as proven.
     */
    public void beginProof() {
        listeners.values().forEach(listener -> listener.proving = listener.complete);
    }

    public void proved() {
        listeners.values().forEach(listener -> listener.proven = listener.proving);
    }

    /** Takes a node's answer, and returns whether it confirms a change. */
    public boolean taken(NodeId node, TablesTaken answer) {
        Listener listener = listeners.get(node);
        if (listener == null || answer.term() != term) {
            return false;
        }
        int before = listener.unconfirmed.size();
        listener.taken(answer);
        return listener.unconfirmed.size() < before;
    }

    public void tick() {
        failures.tick();
        listeners.values().forEach(Listener::tick);
    }

    /** The state of the pushes to one node. */
    private final class Listener {
        private final NodeId node;

        /** Whether the node has the role of MemDS. */
        private boolean holdsTables = true;

        /** Whether a node without that role has confirmed that it holds no tables. */
        private boolean isEmpty;

        /** The changes of each table that the node has not confirmed. */
        private final NavigableMap<TableId, Changes> unconfirmed = new TreeMap<>();

        /** The last change of each table that the push in flight carries. */
        private final NavigableMap<TableId, Long> told = new TreeMap<>();

        private Cursor sliceTold = Cursor.START;
        private Cursor slice = Cursor.START;
        private long underWay;
        private long sentAtNanos;
        private long waitNanos = timeoutNanos;
        private long lastAnswered;

        /**
         * The call identifier of the last push after which the node knew all tables. The next two
         * fields hold its value when the current proof, and the last successful proof, began.
         */
        private long complete;

        private long proving;
        private long proven;

        Listener(NodeId node) {
            this.node = node;
            this.sentAtNanos = agenda.nowNanos() - INTERVAL_NANOS;
        }

        /** Sets whether the node has the role of MemDS. A change voids the push in flight. */
        void become(boolean isMemDs) {
            if (holdsTables != isMemDs) {
                holdsTables = isMemDs;
                isEmpty = false;
                sliceTold = Cursor.START;
                underWay = 0;
                complete = 0;
                proving = 0;
                proven = 0;
            }
        }

        boolean mayKnowTables() {
            return holdsTables || !isEmpty;
        }

        private boolean idle() {
            return underWay == 0;
        }

        void pushIfIdle() {
            if (isStarted && idle()) {
                push();
            }
        }

        void push() {
            boolean isInPieces = level.getAsInt() >= FeatureLevel.PARTITIONS_APART;
            PushDraft changed = new PushDraft(isInPieces);
            List<TableId> removed = new ArrayList<>();
            told.clear();
            for (Map.Entry<TableId, Changes> change : unconfirmed.entrySet()) {
                if (told.size() == PushDraft.TABLES_MAX || changed.isFull() || !holdsTables) {
                    break;
                }
                PublishedTable table = published.get(change.getKey());
                long upTo = change.getValue().upTo();
                if (table == null) {
                    removed.add(change.getKey());
                } else {
                    upTo = changed.add(table, change.getValue().after()).orElse(upTo);
                }
                told.put(change.getKey(), upTo);
            }
            underWay = callIds.getAsLong();
            sentAtNanos = agenda.nowNanos();
            PushDraft sliced = new PushDraft(isInPieces);
            TableSlice next = holdsTables ? nextSlice(sliced) : TableSlice.NOTHING;
            PushTables push =
                    new PushTables(underWay, term, proven, changed.tables(), removed, next);
            List<TablePiece> pieces = new ArrayList<>(changed.pieces());
            pieces.addAll(sliced.pieces());
            send.accept(
                    new Envelope(
                            self,
                            Address.memDs(node),
                            isInPieces ? new PushPieces(push, pieces) : push));
        }

        private TableSlice nextSlice(PushDraft draft) {
            TableId after = sliceTold.tables();
            slice = Cursor.after(after);
            for (Map.Entry<TableId, PublishedTable> table :
                    published.tailMap(after, false).entrySet()) {
                if (draft.isFull()) {
                    return new TableSlice(after, slice.tables(), draft.tables());
                }
                TableId id = table.getKey();
                OptionalLong rest =
                        draft.add(
                                table.getValue(),
                                id.equals(sliceTold.next()) ? sliceTold.change() : 0);
                if (rest.isPresent()) {
                    slice = new Cursor(slice.tables(), id, rest.getAsLong());
                    return new TableSlice(after, slice.tables(), draft.tables());
                }
                slice = Cursor.after(id);
            }
            slice = Cursor.START;
            return new TableSlice(after, TableSlice.END, draft.tables());
        }

        private void confirmed(TableId table, long upTo) {
            unconfirmed.computeIfPresent(
                    table,
                    (_, known) -> known.upTo() == upTo ? null : new Changes(upTo, known.upTo()));
        }

        void taken(TablesTaken answer) {
            boolean isNew = answer.callId() > lastAnswered;
            lastAnswered = Math.max(lastAnswered, answer.callId());
            if (answer.callId() != underWay) {
                // The delay may be this auto-admin's own, and then every node would seem away.
                if (isNew && waitNanos < TIMEOUT_NANOS_MAX) {
                    waitNanos = Math.min(2 * waitNanos, TIMEOUT_NANOS_MAX);
                    failures.answered(node);
                }
                return;
            }
            if (agenda.nowNanos() - sentAtNanos < waitNanos / 4) {
                waitNanos = Math.max(waitNanos / 2, timeoutNanos);
            }
            underWay = 0;
            failures.answered(node);
            if (!holdsTables) {
                isEmpty = true;
                unconfirmed.clear();
                return;
            }
            told.forEach(this::confirmed);
            sliceTold = slice;
            if (unconfirmed.isEmpty() && answer.ready()) {
                complete = answer.callId();
            } else {
                push();
            }
        }

        void tick() {
            if (!idle() && sentAtNanos + waitNanos - agenda.nowNanos() <= 0) {
                underWay = 0;
            }
            if (idle() && sentAtNanos + INTERVAL_NANOS - agenda.nowNanos() <= 0) {
                push();
            }
        }
    }
}
