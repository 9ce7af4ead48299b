package dev.stator.core.autoadmin;

import dev.stator.core.agenda.Agenda;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.GroupRanges;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionRequest.Change;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The tables as the system group holds them, read when an auto-admin comes to lead, and changed by
 * one task after the other: a task sees what the one before it committed.
 *
 * <p>Every write is conditional on what was read, so that another auto-admin's write is never
 * overwritten. A write whose outcome is not known is sent again, which does no harm since its
 * condition holds once at most; only one that creates is not, because its condition holds again
 * once the table was deleted. From feature level 6 on a record that has changed is {@linkplain
 * TableParts many items}, and one write still decides.
 */
final class TableRecords {
    /** Between attempts at what the system group did not do. */
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How long a creation of unknown outcome is looked for. */
    static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long the system group is given to serve a read that proves something. */
    static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Identifiers that are stored as given before they are. */
    private static final int TABLES_AHEAD = 50;

    private static final int GROUPS_AHEAD = 200;

    private static final PartitionRequest.PageBounds PAGE =
            new PartitionRequest.PageBounds(100, 1 << 20);

    private static final PartitionRequest.PageBounds PAGE_OF_PARTS =
            new PartitionRequest.PageBounds(1_000, 1 << 20);

    /** So many partitions take as long to read as one table. */
    private static final int PARTS_PER_TABLE = 10;

    /** A change, or anything else that must not overlap with changes. Ends by finished(). */
    interface Task {
        void start();

        /** This auto-admin leads no more; nothing will be heard of what is under way. */
        void abandon();

        /** Whether to abandon it now would leave a client in doubt. */
        default boolean isWriting() {
            return false;
        }

        /**
         * This auto-admin seems to lead no more, and may yet find that it does.
         *
         * @return whether the task, which has not begun, is over: nothing was done for it, and who
         *     asked was told so
         */
        default boolean turnAway() {
            return false;
        }

        /**
         * Time passes while the task waits for its turn.
         *
         * @return whether it is over: it was told in time that nothing was done
         */
        default boolean turnAwayIfLate() {
            return false;
        }
    }

    /** What came of a write. */
    enum Commit {
        DONE,
        /** What is stored is not what was read. Nothing was changed. */
        CONFLICT,
        /** Of a creation only: not there, but it may still come. */
        UNKNOWN,
        /** This auto-admin seems to lead no more. Nothing was changed. */
        REFUSED
    }

    private final String writer;
    private final SystemPartition partition;
    private final Agenda agenda;
    private final PartWriter partWriter;
    private final Deque<Task> waiting = new ArrayDeque<>();
    private final EndedGroups ended = new EndedGroups();
    private @Nullable Task current;
    private long writes;
    private boolean inDoubt;
    private boolean loaded;

    private TreeMap<String, TableRecord> tables = new TreeMap<>();
    private TreeMap<TableId, TableRecord> byId = new TreeMap<>();
    private TreeMap<GroupId, TableId> groups = new TreeMap<>();
    private TreeMap<TableId, TableRecord> dropped = new TreeMap<>();

    /** Of tables and dropped ones whose partitions are items of their own. */
    private TreeMap<TableId, TableParts> parts = new TreeMap<>();

    private Counters counters = Counters.FIRST;
    private ClusterLevel level = ClusterLevel.FIRST;

    /** The nodes that the cluster began with. */
    private final NodeList founders;

    private NodeList nodes;
    private EventList events = EventList.NONE;

    /** As they are stored, which is ahead of those that were given. */
    private Counters storedCounters = Counters.FIRST;

    /**
     * @param writer names this auto-admin in this term
     * @param founders the nodes that the cluster began with
     */
    TableRecords(
            String writer, SystemPartition partition, Agenda agenda, List<ClusterNode> founders) {
        this.writer = writer;
        this.partition = partition;
        this.agenda = agenda;
        this.partWriter = new PartWriter(partition, agenda, () -> inDoubt);
        this.founders = new NodeList(0, founders);
        this.nodes = this.founders;
    }

    Optional<TableRecord> find(String accountId, String tableName) {
        return Optional.ofNullable(tables.get(SystemItems.sortKey(accountId, tableName)));
    }

    Optional<TableRecord> find(TableId table) {
        return Optional.ofNullable(byId.get(table));
    }

    Optional<TableId> tableOf(GroupId group) {
        return Optional.ofNullable(groups.get(group));
    }

    Collection<TableRecord> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** All tables of an account, at little cost. */
    Collection<TableRecord> tablesOf(String accountId) {
        String from = SystemItems.sortKey(accountId, "");
        return Collections.unmodifiableCollection(
                tables.subMap(from, from + Character.MAX_VALUE).values());
    }

    /** Tables that are no more, but had streams that may still be read. */
    Collection<TableRecord> dropped() {
        return Collections.unmodifiableCollection(dropped.values());
    }

    /** How much is read with every load, in tables. */
    int size() {
        return byId.size() + dropped.size() + groups.size() / PARTS_PER_TABLE;
    }

    /** Of all tables and their indexes. */
    int groupCount() {
        return groups.size();
    }

    /** Groups that no table has or will have, a slice in turn. */
    GroupRanges nextEnded() {
        return ended.nextSlice(groups.navigableKeySet());
    }

    /** The feature level that is in force. */
    int level() {
        return level.number();
    }

    ClusterLevel clusterLevel() {
        return level;
    }

    Counters counters() {
        return counters;
    }

    // ---- Tasks

    int queued() {
        return waiting.size();
    }

    void submit(Task task) {
        waiting.add(task);
        if (current == null) {
            startNext();
        }
    }

    /** The current task has ended. */
    void finished() {
        ended.settled(counters.nextGroup());
        current = null;
        startNext();
    }

    private void startNext() {
        Task next = waiting.poll();
        if (next != null) {
            current = next;
            agenda.next(next::start);
        }
    }

    /**
     * Whether it is doubtful that this auto-admin leads. Then who asks for a change is sent on
     * rather than left waiting for what is not to be expected.
     */
    boolean isInDoubt() {
        return inDoubt;
    }

    void doubt(boolean doubts) {
        inDoubt = doubts;
        if (doubts) {
            if (current != null) {
                current.turnAway();
            }
            waiting.removeIf(Task::turnAway);
        }
    }

    /** Lets those go that have waited for their turn for as long as they may. */
    void expire() {
        waiting.removeIf(Task::turnAwayIfLate);
    }

    boolean writesForClient() {
        return current != null && current.isWriting();
    }

    /** Ends everything; nothing more is done. */
    void abandon() {
        if (current != null) {
            current.abandon();
        }
        waiting.forEach(Task::abandon);
        waiting.clear();
    }

    // ---- Reading

    /**
     * Makes certain that this auto-admin leads, and so that the tables are as it holds them: the
     * system group serves reads of the leader only.
     *
     * @param inVain after {@link #CONFIRM_NANOS} without: it seems to lead no more
     */
    void confirm(Runnable then, Runnable inVain) {
        confirm(agenda.nowNanos() + CONFIRM_NANOS, then, inVain);
    }

    private void confirm(long deadlineNanos, Runnable then, Runnable inVain) {
        Runnable proved = ended.beginProof();
        partition.call(
                new PartitionRequest.Get(SystemItems.COUNTERS_KEY, true, Optional.empty()),
                response -> {
                    if (response instanceof PartitionResponse.Served) {
                        proved.run();
                        then.run();
                    } else if (agenda.nowNanos() - deadlineNanos >= 0) {
                        inVain.run();
                    } else {
                        agenda.after(RETRY_NANOS, () -> confirm(deadlineNanos, then, inVain));
                    }
                });
    }

    /** Whether everything was read once. */
    boolean isLoaded() {
        return loaded;
    }

    /** Reads everything anew. Of the current task, or before the first one. */
    void load(Runnable then) {
        load(new StoredTables(), then);
    }

    private void load(StoredTables read, Runnable then) {
        Runnable ended =
                () -> {
                    if (read.isTorn()) {
                        load(read.again(), then);
                    } else {
                        loadCluster(stored -> {
                            loaded(read, stored);
                            then.run();
                        });
                    }
                };
        Runnable gone = () -> loadFrom(SystemItems.allDropped(), PAGE, read::addDropped, ended);
        Runnable live = () -> loadFrom(SystemItems.allTables(), PAGE, read::addTable, gone);
        loadFrom(PartItems.all(), PAGE_OF_PARTS, read::addPart, live);
    }

    private void loadFrom(
            KeyRange range,
            PartitionRequest.PageBounds bounds,
            Consumer<Item> read,
            Runnable then) {
        PartitionRequest.Range page =
                new PartitionRequest.Range(
                        range,
                        true,
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        bounds,
                        false,
                        SystemItems.KEY_NAMES);
        read(
                page,
                response -> {
                    if (!(response instanceof PartitionResponse.Page loaded)) {
                        throw new IllegalStateException("to a range read: " + response);
                    }
                    loaded.items().forEach(read);
                    Optional<Item> last = loaded.lastKey();
                    if (last.isPresent()) {
                        PlacementKey key = SystemItems.keyOf(last.get());
                        loadFrom(new KeyRange(key.next(), range.to()), bounds, read, then);
                    } else {
                        then.run();
                    }
                });
    }

    /** All at once: what is read before anything can be done is to take as few rounds as it can. */
    private void loadCluster(Consumer<Counters> then) {
        Counters[] stored = new Counters[1];
        int[] left = {4};
        Runnable read =
                () -> {
                    left[0]--;
                    if (left[0] == 0) {
                        then.accept(stored[0]);
                    }
                };
        get(
                SystemItems.LEVEL_KEY,
                item -> {
                    level = item.map(SystemItems::decodeLevel).orElse(ClusterLevel.FIRST);
                    read.run();
                });
        get(
                SystemItems.NODES_KEY,
                item -> {
                    nodes = item.map(SystemItems::decodeNodes).orElse(founders);
                    read.run();
                });
        get(
                SystemItems.EVENTS_KEY,
                item -> {
                    events = item.map(SystemItems::decodeEvents).orElse(EventList.NONE);
                    read.run();
                });
        get(
                SystemItems.COUNTERS_KEY,
                item -> {
                    stored[0] = item.map(SystemItems::decodeCounters).orElse(Counters.FIRST);
                    read.run();
                });
    }

    private void loaded(StoredTables read, Counters stored) {
        if (!stored.equals(storedCounters)) { // Else the rest is still to be given.
            storedCounters = stored;
            counters = stored;
        }
        tables = new TreeMap<>();
        byId = new TreeMap<>();
        groups = new TreeMap<>();
        loaded = true;
        dropped = new TreeMap<>();
        parts = new TreeMap<>();
        for (StoredTables.Stored table : read.live()) {
            remember(table.record());
            parts.put(table.record().id(), table.parts());
        }
        for (StoredTables.Stored table : read.dropped()) {
            dropped.put(table.record().id(), table.record());
            parts.put(table.record().id(), table.parts());
        }
        read.hollow().forEach(record -> forgetDropped(record, () -> {}));
        partWriter.delete(read.unused());
    }

    private TableParts partsOf(TableRecord record) {
        return parts.getOrDefault(record.id(), TableParts.NONE);
    }

    /**
     * Its item is gone: so are its parts, unless it has another one as a table or a dropped one.
     */
    private void release(TableRecord record) {
        if (!byId.containsKey(record.id()) && !dropped.containsKey(record.id())) {
            partWriter.delete(partsOf(record).names());
            parts.remove(record.id());
        }
    }

    private void get(PlacementKey key, Consumer<Optional<Item>> then) {
        read(
                new PartitionRequest.Get(key, true, Optional.empty()),
                response -> {
                    if (!(response instanceof PartitionResponse.Got(Optional<Item> item, int _))) {
                        throw new IllegalStateException("to a get: " + response);
                    }
                    then.accept(item);
                });
    }

    /** Until it is served. */
    private void read(PartitionRequest<?> request, Consumer<PartitionResponse.Served> then) {
        partition.call(
                request,
                response -> {
                    if (response instanceof PartitionResponse.Served served) {
                        then.accept(served);
                    } else {
                        agenda.after(RETRY_NANOS, () -> read(request, then));
                    }
                });
    }

    private void remember(TableRecord record) {
        TableId id = record.id();
        Invariants.check(
                id.value() < counters.nextTable(),
                "a table's identifier was never given",
                id.value(),
                counters.nextTable());
        tables.put(SystemItems.sortKey(record.table().accountId(), record.table().name()), record);
        byId.put(id, record);
        ended.created(id);
        for (PartitionDescriptor part : record.table().allPartitions()) {
            groups.put(new GroupId(part.groupId()), id);
        }
        record.splits().forEach(split -> groups.put(split.child(), id)); // Or it would be dropped.
    }

    private void forget(TableRecord record) {
        tables.remove(SystemItems.sortKey(record.table().accountId(), record.table().name()));
        byId.remove(record.id());
        for (PartitionDescriptor part : record.table().allPartitions()) {
            groups.remove(new GroupId(part.groupId()));
        }
        record.splits().forEach(split -> groups.remove(split.child()));
    }

    // ---- Writing, by the current task

    /**
     * Gives identifiers away. They are stored as given many at a time, since tables are often made
     * one after the other; what is left of them when another auto-admin leads is never used.
     */
    void write(Counters changed, Consumer<Commit> then) {
        if (changed.areWithin(storedCounters)) {
            counters = changed;
            agenda.next(() -> then.accept(Commit.DONE));
            return;
        }
        String writeId = newWriteId();
        Counters ahead =
                new Counters(
                        changed.nextTable() + TABLES_AHEAD,
                        changed.nextGroup() + GROUPS_AHEAD,
                        storedCounters.version() + 1);
        new Write(
                        SystemItems.COUNTERS_KEY,
                        new Change.Put(SystemItems.encode(ahead, writeId)),
                        SystemItems.unchanged(storedCounters),
                        writeId,
                        commit -> {
                            if (commit == Commit.DONE) {
                                storedCounters = ahead;
                                counters = changed;
                            }
                            then.accept(commit);
                        })
                .send();
    }

    /** The nodes of the cluster, as they were last read or written. */
    NodeList nodes() {
        return nodes;
    }

    void replace(NodeList before, NodeList after, Consumer<Commit> then) {
        String writeId = newWriteId();
        new Write(
                        SystemItems.NODES_KEY,
                        new Change.Put(SystemItems.encode(after, writeId)),
                        SystemItems.unchanged(before),
                        writeId,
                        commit -> {
                            if (commit == Commit.DONE) {
                                nodes = after;
                            }
                            then.accept(commit);
                        })
                .send();
    }

    /** What has become of nodes and groups lately. */
    EventList events() {
        return events;
    }

    void replace(EventList before, EventList after, Consumer<Commit> then) {
        String writeId = newWriteId();
        new Write(
                        SystemItems.EVENTS_KEY,
                        new Change.Put(SystemItems.encode(after, writeId)),
                        SystemItems.unchanged(before),
                        writeId,
                        commit -> {
                            if (commit == Commit.DONE) {
                                events = after;
                            }
                            then.accept(commit);
                        })
                .send();
    }

    void raise(ClusterLevel higher, Consumer<Commit> then) {
        String writeId = newWriteId();
        new Write(
                        SystemItems.LEVEL_KEY,
                        new Change.Put(SystemItems.encodeLevel(higher, writeId)),
                        SystemItems.hasLevel(level()),
                        writeId,
                        commit -> {
                            if (commit == Commit.DONE) {
                                level = higher;
                            }
                            then.accept(commit);
                        })
                .send();
    }

    void create(TableRecord record, Consumer<Commit> then) {
        String writeId = newWriteId();
        new Write(
                        keyOf(record),
                        new Change.Put(SystemItems.encode(record, writeId)),
                        SystemItems.ABSENT,
                        writeId,
                        commit -> {
                            if (commit == Commit.DONE) {
                                remember(record);
                            } else if (commit != Commit.REFUSED) {
                                ended.doubt(record);
                            }
                            then.accept(commit);
                        })
                .once()
                .send();
    }

    void replace(TableRecord before, TableRecord after, Consumer<Commit> then) {
        Invariants.check(
                after.version() > before.version(),
                "a change keeps the version",
                before.version(),
                after.version());
        TableParts.Change change =
                level() >= FeatureLevel.PARTITIONS_APART
                        ? partsOf(before).changeTo(after)
                        : new TableParts.Change(TableParts.NONE, List.of(), List.of());
        String writeId = newWriteId();
        Write decision =
                new Write(
                        keyOf(before),
                        new Change.Put(SystemItems.encode(after, change.after(), writeId)),
                        SystemItems.unchanged(before),
                        writeId,
                        commit -> {
                            if (commit == Commit.DONE) {
                                forget(before);
                                remember(after);
                                parts.put(after.id(), change.after());
                                partWriter.delete(change.replaced());
                            }
                            then.accept(commit);
                        });
        partWriter.write(change.added(), decision::send, () -> then.accept(Commit.REFUSED));
    }

    void remove(TableRecord record, Consumer<Commit> then) {
        new Write(
                        keyOf(record),
                        new Change.Delete(),
                        SystemItems.unchanged(record),
                        "",
                        commit -> {
                            if (commit == Commit.DONE) {
                                forget(record);
                                release(record);
                            }
                            then.accept(commit);
                        })
                .send();
    }

    /**
     * Keeps a table that is about to be removed as a dropped one. It may be one already: then
     * another auto-admin got as far as this. What that one kept of an earlier version is replaced,
     * since its parts may be gone.
     */
    void drop(TableRecord record, Consumer<Commit> then) {
        String writeId = newWriteId();
        new Write(
                        SystemItems.droppedKey(record),
                        new Change.Put(SystemItems.encodeDropped(record, partsOf(record), writeId)),
                        SystemItems.before(record),
                        writeId,
                        commit -> {
                            if (commit != Commit.REFUSED) {
                                dropped.put(record.id(), record);
                            }
                            then.accept(commit);
                        })
                .send();
    }

    /** Nothing is left to be read of a table that was dropped. */
    void forgetDropped(TableRecord record, Runnable then) {
        new Write(
                        SystemItems.droppedKey(record),
                        new Change.Delete(),
                        SystemItems.unchanged(record),
                        "",
                        commit -> {
                            if (commit != Commit.REFUSED) {
                                dropped.remove(record.id());
                            }
                            if (commit == Commit.DONE) {
                                release(record);
                            }
                            then.run();
                        })
                .send();
    }

    private static PlacementKey keyOf(TableRecord record) {
        return SystemItems.tableKey(
                SystemItems.sortKey(record.table().accountId(), record.table().name()));
    }

    private String newWriteId() {
        return writer + "." + ++writes;
    }

    /** One conditional write until its outcome is known. */
    private final class Write {
        private final PlacementKey key;
        private final PartitionRequest.Write request;
        private final String writeId;
        private final Consumer<Commit> then;
        private boolean once;
        private boolean doubtful;
        private long settledAtNanos;

        Write(
                PlacementKey key,
                Change change,
                Condition condition,
                String writeId,
                Consumer<Commit> then) {
            this.key = key;
            this.request =
                    new PartitionRequest.Write(
                            key, change, Optional.of(condition), false, false, false);
            this.writeId = writeId;
            this.then = then;
        }

        /** Not to be sent again unless nothing was done. */
        Write once() {
            once = true;
            return this;
        }

        void send() {
            partition.call(request, this::answered);
        }

        private void answered(PartitionResponse response) {
            switch (response) {
                case PartitionResponse.Written _ -> then.accept(Commit.DONE);
                case PartitionResponse.ConditionFailed _ -> {
                    if (doubtful) {
                        get(key, item -> then.accept(isMine(item) ? Commit.DONE : Commit.CONFLICT));
                    } else {
                        then.accept(Commit.CONFLICT);
                    }
                }
                case PartitionResponse.Indeterminate _ -> {
                    doubtful = true;
                    if (once) {
                        settledAtNanos = agenda.nowNanos() + SETTLE_NANOS;
                        settle();
                    } else {
                        agenda.after(RETRY_NANOS, this::send);
                    }
                }
                case PartitionResponse.NotLeader _,
                        PartitionResponse.NotHere _,
                        PartitionResponse.Overloaded _,
                        PartitionResponse.Unavailable _ -> {
                    if (inDoubt && !doubtful) {
                        then.accept(Commit.REFUSED);
                    } else {
                        agenda.after(RETRY_NANOS, this::send);
                    }
                }
                case PartitionResponse.Refused _,
                        PartitionResponse.Conflict _,
                        PartitionResponse.Finished _,
                        PartitionResponse.Untimely _,
                        PartitionResponse.ChangesRead _,
                        PartitionResponse.KeptChanges _,
                        PartitionResponse.ShardEnded _,
                        PartitionResponse.Moved _,
                        PartitionResponse.Got _,
                        PartitionResponse.GotVersion _,
                        PartitionResponse.Page _ ->
                        throw new IllegalStateException("to a write: " + response);
            }
        }

        /** The item as the write leaves it: a delete leaves none. */
        private boolean isMine(Optional<Item> item) {
            return item.isPresent()
                    ? SystemItems.writeId(item.get()).equals(writeId)
                    : request.change() instanceof Change.Delete;
        }

        private void settle() {
            get(
                    key,
                    item -> {
                        if (item.isPresent()) {
                            then.accept(isMine(item) ? Commit.DONE : Commit.CONFLICT);
                        } else if (settledAtNanos - agenda.nowNanos() <= 0) {
                            then.accept(Commit.UNKNOWN);
                        } else {
                            agenda.after(RETRY_NANOS, this::settle);
                        }
                    });
        }
    }
}
