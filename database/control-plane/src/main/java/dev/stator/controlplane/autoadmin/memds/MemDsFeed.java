package dev.stator.controlplane.autoadmin.memds;

import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.reports.FailureDetector;
import dev.stator.controlplane.autoadmin.reports.KnownReports;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.TableChunk;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import dev.stator.protocol.messages.MetadataMessage.TablesApplied;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.scheduling.TaskQueue;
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
 * Pushes the tables that take requests to every MemDS node. Other nodes get empty pushes. All
 * pushes serve as heartbeats for the {@link FailureDetector}.
 *
 * <p>At most one push to each node is in flight. It carries the changes that the node has not
 * confirmed. Once in each interval it also has the next page of the list of all tables, however
 * many changes there are. So a node that was down or has restarted catches up by the same work as a
 * node that missed nothing (constant work). A node that is not ready gets page after page without a
 * pause. From feature level 6 on, a table that does not fit into a push continues in the next one.
 *
 * <p>A MemDS node may answer that a table does not exist only for a short time after it was known
 * to be current. So a change is in effect once every node has confirmed it or is down; see {@link
 * #isConfirmed}.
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
    private final TaskQueue taskQueue;
    private final FailureDetector failures;
    private final LongSupplier callIds;
    private final KnownReports<GroupRoute> routes;
    private final Consumer<Envelope> send;
    private final IntSupplier level;
    private final long timeoutNanos;
    private final NavigableMap<TableId, PublishedTable> published = new TreeMap<>();
    private final NavigableMap<NodeId, Subscriber> subscribers = new TreeMap<>();
    private long changes;
    private boolean isStarted;

    /**
     * The tables that were published before the start. Pages alone carry them, until they change or
     * a workflow waits for them. The set is never iterated.
     */
    private final Set<TableId> inherited = new HashSet<>();

    /**
     * The auto-admin that sends the pushes, and its means of sending.
     *
     * @param level supplies the feature level that is in force
     */
    public record Sender(
            Address self,
            long term,
            LongSupplier callIds,
            Consumer<Envelope> send,
            IntSupplier level,
            long roundTripNanos) {}

    /** A range of a table's change numbers: above the first, up to and including the second. */
    private record ChangeRange(long after, long upTo) {}

    /**
     * The position of the pages in the list of tables.
     *
     * @param tables all tables up to this one were sent
     * @param next the table that was sent in part
     * @param change the partitions of that table were sent up to this change number
     */
    private record PageCursor(TableId tables, TableId next, long change) {
        static final PageCursor START = after(TablePage.START);

        static PageCursor after(TableId table) {
            return new PageCursor(table, TablePage.START, 0);
        }
    }

    public MemDsFeed(
            Sender sender,
            TaskQueue taskQueue,
            FailureDetector failures,
            KnownReports<GroupRoute> routes,
            List<ClusterNode> nodes) {
        this.self = sender.self();
        this.term = sender.term();
        this.callIds = sender.callIds();
        this.send = sender.send();
        this.level = sender.level();
        this.timeoutNanos = TIMEOUT_NANOS + sender.roundTripNanos();
        this.taskQueue = taskQueue;
        this.failures = failures;
        this.routes = routes;
        setNodes(nodes);
    }

    /** Sets the nodes of the cluster. A new node knows no table yet. */
    public void setNodes(List<ClusterNode> nodes) {
        Set<NodeId> current = new TreeSet<>();
        for (ClusterNode node : nodes) {
            current.add(node.node());
            subscribers
                    .computeIfAbsent(node.node(), Subscriber::new)
                    .setHoldsTables(node.has(NodeRole.MEMDS));
        }
        subscribers.keySet().retainAll(current);
        failures.monitor(current);
    }

    /**
     * Treats a node as one without MemDS, until the next call of {@link #setNodes}.
     *
     * @return whether it has stopped denying that tables exist; call again until it has
     */
    public boolean clearNode(NodeId node) {
        Subscriber subscriber = subscribers.get(node);
        if (subscriber == null) {
            return true;
        }
        subscriber.setHoldsTables(false);
        if (!subscriber.mayKnowTables() || failures.isDown(node)) {
            return true;
        }
        subscriber.pushIfIdle();
        return false;
    }

    /**
     * Called when all tables are published. A page claims to name all tables of its range, so none
     * is sent before.
     */
    public void start() {
        isStarted = true;
        failures.tick();
    }

    /** Publishes that the table takes requests, in the state of this record. */
    public void publish(TableRecord record) {
        // The version is not enough: a record published in advance may differ from the stored one.
        PublishedTable table = published.get(record.id());
        if (table == null || !record.equals(table.record())) {
            long before = changes;
            published
                    .computeIfAbsent(record.id(), _ -> new PublishedTable(record, routes, level))
                    .update(record, () -> ++changes);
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
        ChangeRange latest = new ChangeRange(after, ++changes);
        for (Subscriber subscriber : subscribers.values()) {
            if (subscriber.mayKnowTables()) {
                subscriber.unconfirmed.merge(
                        table,
                        latest,
                        (earlier, _) -> new ChangeRange(earlier.after(), latest.upTo()));
                // The push waits for the end of this step: a page claims to name all tables, and
                // this table may be the first of many that were just read.
                taskQueue.next(subscriber::pushIfIdle);
            }
        }
    }

    /**
     * Returns whether every MemDS node has confirmed the table's last change or is down. A node
     * that is down has stopped denying that tables exist.
     */
    public boolean isConfirmed(TableId table) {
        if (inherited.remove(table)) {
            changed(table, 0);
        }
        for (Subscriber subscriber : subscribers.values()) {
            if (subscriber.unconfirmed.containsKey(table) && !failures.isDown(subscriber.node)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Called before a read index. If that confirms the leadership, the nodes may rely on the pushes
     * that they have confirmed so far.
     */
    public void beginReadIndex() {
        subscribers
                .values()
                .forEach(subscriber -> subscriber.readIndexCallId = subscriber.completeCallId);
    }

    public void readIndexConfirmed() {
        subscribers
                .values()
                .forEach(subscriber -> subscriber.confirmedCallId = subscriber.readIndexCallId);
    }

    /** Handles a node's answer, and returns whether it confirms a change. */
    public boolean onAck(NodeId node, TablesApplied answer) {
        Subscriber subscriber = subscribers.get(node);
        if (subscriber == null || answer.term() != term) {
            return false;
        }
        int before = subscriber.unconfirmed.size();
        subscriber.onAck(answer);
        return subscriber.unconfirmed.size() < before;
    }

    public void tick() {
        failures.tick();
        subscribers.values().forEach(Subscriber::tick);
    }

    /** The state of the pushes to one node. */
    private final class Subscriber {
        private final NodeId node;

        /** Whether the node has the role of MemDS. */
        private boolean holdsTables = true;

        /** Whether a node without that role has confirmed that it holds no tables. */
        private boolean isEmpty;

        /** The changes of each table that the node has not confirmed. */
        private final NavigableMap<TableId, ChangeRange> unconfirmed = new TreeMap<>();

        /** The last change of each table that the push in flight carries. */
        private final NavigableMap<TableId, Long> sent = new TreeMap<>();

        private PageCursor confirmedPage = PageCursor.START;
        private PageCursor page = PageCursor.START;
        private long inFlightCallId;
        private long sentAtNanos;
        private long pagedAtNanos;
        private boolean wasReady;
        private long waitNanos = timeoutNanos;
        private long lastAnswered;

        /**
         * The call identifier of the last push after which the node knew all tables. The next two
         * fields hold its value when the current read index, and the last successful read index,
         * began.
         */
        private long completeCallId;

        private long readIndexCallId;
        private long confirmedCallId;

        Subscriber(NodeId node) {
            this.node = node;
            this.sentAtNanos = taskQueue.nowNanos() - INTERVAL_NANOS;
        }

        /** Sets whether the node has the role of MemDS. A change invalidates the push in flight. */
        void setHoldsTables(boolean isMemDs) {
            if (holdsTables != isMemDs) {
                holdsTables = isMemDs;
                wasReady = false;
                isEmpty = false;
                confirmedPage = PageCursor.START;
                inFlightCallId = 0;
                completeCallId = 0;
                readIndexCallId = 0;
                confirmedCallId = 0;
            }
        }

        boolean mayKnowTables() {
            return holdsTables || !isEmpty;
        }

        private boolean idle() {
            return inFlightCallId == 0;
        }

        void pushIfIdle() {
            if (isStarted && idle()) {
                push();
            }
        }

        void push() {
            boolean isChunked = level.getAsInt() >= FeatureLevel.PARTITIONS_APART;
            PushBuilder changed = new PushBuilder(isChunked);
            List<TableId> removed = new ArrayList<>();
            sent.clear();
            for (Map.Entry<TableId, ChangeRange> change : unconfirmed.entrySet()) {
                if (sent.size() == PushBuilder.TABLES_MAX || changed.isFull() || !holdsTables) {
                    break;
                }
                PublishedTable table = published.get(change.getKey());
                long upTo = change.getValue().upTo();
                if (table == null) {
                    removed.add(change.getKey());
                } else {
                    upTo = changed.add(table, change.getValue().after()).orElse(upTo);
                }
                sent.put(change.getKey(), upTo);
            }
            inFlightCallId = callIds.getAsLong();
            sentAtNanos = taskQueue.nowNanos();
            PushBuilder paged = new PushBuilder(isChunked);
            TablePage next = holdsTables ? nextPage(paged) : TablePage.NOTHING;
            PushTables push =
                    new PushTables(
                            inFlightCallId, term, confirmedCallId, changed.tables(), removed, next);
            List<TableChunk> chunks = new ArrayList<>(changed.chunks());
            chunks.addAll(paged.chunks());
            send.accept(
                    new Envelope(
                            self,
                            Address.memDs(node),
                            isChunked ? new PushChunks(push, chunks) : push));
        }

        private TablePage nextPage(PushBuilder draft) {
            TableId after = confirmedPage.tables();
            if (wasReady && sentAtNanos - pagedAtNanos < INTERVAL_NANOS) {
                page = confirmedPage;
                return new TablePage(after, after, List.of());
            }
            pagedAtNanos = sentAtNanos;
            page = PageCursor.after(after);
            for (Map.Entry<TableId, PublishedTable> table :
                    published.tailMap(after, false).entrySet()) {
                if (draft.isFull()) {
                    return new TablePage(after, page.tables(), draft.tables());
                }
                TableId id = table.getKey();
                OptionalLong rest =
                        draft.add(
                                table.getValue(),
                                id.equals(confirmedPage.next()) ? confirmedPage.change() : 0);
                if (rest.isPresent()) {
                    page = new PageCursor(page.tables(), id, rest.getAsLong());
                    return new TablePage(after, page.tables(), draft.tables());
                }
                page = PageCursor.after(id);
            }
            page = PageCursor.START;
            return new TablePage(after, TablePage.END, draft.tables());
        }

        private void confirmed(TableId table, long upTo) {
            unconfirmed.computeIfPresent(
                    table,
                    (_, known) ->
                            known.upTo() == upTo ? null : new ChangeRange(upTo, known.upTo()));
        }

        void onAck(TablesApplied answer) {
            boolean isNew = answer.callId() > lastAnswered;
            lastAnswered = Math.max(lastAnswered, answer.callId());
            if (answer.callId() != inFlightCallId) {
                // The delay may be this auto-admin's own, and then every node would seem down.
                if (isNew && waitNanos < TIMEOUT_NANOS_MAX) {
                    waitNanos = Math.min(2 * waitNanos, TIMEOUT_NANOS_MAX);
                    failures.answered(node);
                }
                return;
            }
            if (taskQueue.nowNanos() - sentAtNanos < waitNanos / 4) {
                waitNanos = Math.max(waitNanos / 2, timeoutNanos);
            }
            inFlightCallId = 0;
            failures.answered(node);
            if (!holdsTables) {
                isEmpty = true;
                unconfirmed.clear();
                return;
            }
            sent.forEach(this::confirmed);
            confirmedPage = page;
            wasReady = answer.ready();
            if (unconfirmed.isEmpty() && answer.ready()) {
                completeCallId = answer.callId();
            } else {
                push();
            }
        }

        void tick() {
            if (!idle() && sentAtNanos + waitNanos - taskQueue.nowNanos() <= 0) {
                inFlightCallId = 0;
            }
            if (idle() && sentAtNanos + INTERVAL_NANOS - taskQueue.nowNanos() <= 0) {
                push();
            }
        }
    }
}
