package dev.stator.storagenode.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.IndexKeySchema;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.IndexMessage.ApplyChanges;
import dev.stator.protocol.messages.IndexMessage.AskLog;
import dev.stator.protocol.messages.IndexMessage.ChangesApplied;
import dev.stator.protocol.messages.IndexMessage.ChangesRefused;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import dev.stator.protocol.messages.IndexMessage.ListEntries;
import dev.stator.protocol.messages.IndexMessage.LogEntries;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.PartitionHost;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A partition of a table and the partitions of an index of it: the real ones, with the real feed
 * sender, each on a log that commits on request, and a wire whose messages arrive on request, twice
 * or never.
 *
 * <p>Items are {@code {pk, color, note}}, and the index is by color. A leader that was deposed goes
 * on as if it led: it reads its own store and sends, and nothing that it proposes is taken.
 */
final class IndexedTable {
    static final long TABLE_ID = 1;
    static final String COLOR = "color";
    static final String NOTE = "note";

    /** Stands for the members of the table's partition that do not lead. */
    static final NodeId OTHER_MEMBER = SampleTables.NODE_A;

    private static final int ENTRIES_A_PAGE = 5;

    /** The groups of the table and of the index, which has two partitions. */
    final Group table;

    private final TableSchema plain;
    final SequencedMap<GroupId, Group> groups = new LinkedHashMap<>();

    /** Messages in flight, in the order in which they were sent. */
    final List<Envelope> wire = new ArrayList<>();

    /** To whom they were sent. */
    final List<NodeId> asked = new ArrayList<>();

    private SecondaryIndex.Global index;
    private TableSchema wanted;
    private long version;

    /** Whether the table's partition knows what is wanted. */
    private boolean known = true;

    /** Whether the stores take what is committed only when they are asked to. */
    boolean storesLag;

    /** Whether the feature level lets change records do without rows. */
    boolean recordsInLog;

    /** Whether leaders go without a lease, as where they hear no other member. */
    boolean leasesLapse;

    /** What is not above the other members lack. */
    long othersKeepAfterLsn;

    int repairsBegun;

    /** All answers come from the first. */
    List<NodeId> otherMembers = List.of(OTHER_MEMBER);

    private long lastGroup = 1;
    private long lastTable = TABLE_ID;
    long lastCall;
    long nowNanos;

    /** A message for the leader of a group; or an answer, for the replica that asked. */
    record Envelope(IndexMessage message, Replica from, @Nullable Replica to) {}

    /** A table without an index. */
    IndexedTable() {
        this(false);
    }

    /**
     * A table without a global index.
     *
     * @param local whether it has a local one
     */
    IndexedTable(boolean local) {
        this(local, KeyRange.ALL);
    }

    IndexedTable(boolean local, KeyRange range) {
        plain = schema(local);
        wanted = plain;
        table = new Group(1, TABLE_ID, range, plain.local());
        groups.put(table.id, table);
        index = newIndex(COLOR);
        table.elect();
    }

    private static TableSchema schema(boolean local) {
        TableSchema sample = SampleTables.wanted("t").schema();
        SequencedMap<String, ScalarType> types = new LinkedHashMap<>(sample.attributeDefinitions());
        types.put(COLOR, ScalarType.S);
        types.put(NOTE, ScalarType.S);
        SecondaryIndex.Local byNote =
                new SecondaryIndex.Local(
                        "local",
                        new IndexKeySchema(
                                List.of(sample.key().partitionKey()),
                                List.of(new KeyAttribute(NOTE, ScalarType.S))),
                        new IndexProjection(ProjectionType.ALL, List.of()));
        return new TableSchema(sample.key(), types, local ? List.of(byNote) : List.of(), List.of());
    }

    private SecondaryIndex.Global newIndex(String attribute) {
        long id = ++lastTable;
        List<PartitionDescriptor> partitions = new ArrayList<>();
        for (var range : KeyRange.splitEvenly(2)) {
            Group group = new Group(++lastGroup, id, range, Optional.empty());
            groups.put(group.id, group);
            group.elect();
            List<PartitionDescriptor> sample = SampleTables.active("t", 1, 1).partitions();
            partitions.add(
                    new PartitionDescriptor(
                            lastGroup, range, lastGroup, sample.getFirst().members()));
        }
        return SampleTables.wantedIndex(attribute)
                .withPlacement(new SecondaryIndex.Placement(new TableId(id), partitions));
    }

    // ---- Indexes

    /** The table's partition is notified of the index; ACTIVE: it was there before any item. */
    void define(IndexStatus status) {
        define(List.of(index.withState(new SecondaryIndex.State(status, false))));
    }

    /** The table has a second index besides, from before any item. */
    SecondaryIndex.Global defineWithSecond(String attribute) {
        SecondaryIndex.State active = new SecondaryIndex.State(IndexStatus.ACTIVE, false);
        SecondaryIndex.Global second = newIndex(attribute).withState(active);
        define(List.of(index.withState(active), second));
        return second;
    }

    void drop() {
        define(List.of());
    }

    /** The index to be defined is a vector index of the attribute "v", by color. */
    void indexVectors() {
        var hash = new VectorSchema.Element(new KeyAttribute(COLOR, ScalarType.S), true);
        index =
                index.withVector(
                        Optional.of(
                                new VectorSchema("v", 1, DistanceFunction.COSINE, List.of(hash))));
    }

    /** For the next definition. */
    void placeIndex(List<PartitionDescriptor> partitions) {
        index =
                index.withPlacement(
                        new SecondaryIndex.Placement(index.placement().id(), partitions));
    }

    /** The next index to be defined is another one, of the name of the attribute that it is by. */
    void anotherIndex(String attribute) {
        index = newIndex(attribute);
    }

    private void define(List<SecondaryIndex.Global> wantedNow) {
        want(wantedNow);
        ask();
        table.commitAll();
        assertThat(known).as("the catalog is taken").isTrue();
        table.leader().feedSender.advance();
    }

    /** The table is to have the index; its partition is notified when it is asked. */
    void want(IndexStatus status) {
        want(List.of(index.withState(new SecondaryIndex.State(status, false))));
    }

    private void want(List<SecondaryIndex.Global> wantedNow) {
        version++;
        wanted = plain.withGlobalIndexes(wantedNow);
        known = false;
    }

    /**
     * Asks the table's partition to take over what is wanted. It may be busy, or lose it.
     *
     * @return whether it knows it already
     */
    boolean ask() {
        long asked = version;
        table.leader()
                .partition
                .metadata()
                .defineTable(asked, TableDefinition.of(wanted), () -> known |= asked == version);
        return known;
    }

    SecondaryIndex.Global index() {
        return index;
    }

    Group target(int number) {
        return group(new GroupId(index.placement().partitions().get(number).groupId()));
    }

    /** The group that a request is for. */
    Group groupOf(Envelope request) {
        return group(((ApplyChanges) request.message()).group());
    }

    private Group group(GroupId id) {
        Group found = groups.get(id);
        if (found == null) {
            throw new AssertionError("no such group: " + id);
        }
        return found;
    }

    // ---- Items

    static Item item(String pk, String color, String note) {
        AttributesBuilder attributes = new AttributesBuilder();
        attributes.put("pk", new AttributeValue.S(pk));
        attributes.put(COLOR, new AttributeValue.S(color));
        attributes.put(NOTE, new AttributeValue.S(note));
        return attributes.toItem();
    }

    /** A write that is proposed; committed with the log. */
    void put(String pk, String color) {
        put(item(pk, color, ""));
    }

    void put(Item item) {
        AttributeValue pk = item.get("pk");
        if (pk == null) {
            throw new AssertionError("no key: " + item);
        }
        write(PlacementKey.of(pk), new PartitionRequest.Change.Put(item));
    }

    void delete(String pk) {
        write(PlacementKey.of(new AttributeValue.S(pk)), new PartitionRequest.Change.Delete());
    }

    void write(PlacementKey key, PartitionRequest.Change change) {
        Replica leader = table.leader();
        leader.partition.handle(
                new Writer(),
                new PartitionRequest.Write(key, change, Optional.empty(), false, false, false));
        leader.completeReads();
    }

    private record Writer() implements PartitionHost.Caller {}

    /** The entries that the index should have. */
    SequencedMap<PlacementKey, Item> expected() {
        IndexEntries entries = new IndexEntries(plain.key(), index);
        TreeMap<PlacementKey, Item> expected = new TreeMap<>();
        for (Item item : contents(table).values()) {
            entries.of(item).ifPresent(entry -> expected.put(entry.key(), entry.projected()));
        }
        return expected;
    }

    /** The entries that it has. */
    SequencedMap<PlacementKey, Item> indexed() {
        TreeMap<PlacementKey, Item> found = new TreeMap<>();
        for (int i = 0; i < index.placement().partitions().size(); i++) {
            found.putAll(contents(target(i)));
        }
        return found;
    }

    private static SequencedMap<PlacementKey, Item> contents(Group group) {
        TreeMap<PlacementKey, Item> contents = new TreeMap<>();
        group.leader()
                .store
                .forEach((key, value) -> {
                    if (StoreKey.isItem(key)) {
                        contents.put(StoreKey.placementKey(key), StoredItem.parse(value).item());
                    }
                });
        return contents;
    }

    /** The entries that the table's local index has, in any order. */
    List<Item> inLocalIndex() {
        List<Item> entries = new ArrayList<>();
        table.leader()
                .store
                .subMap(
                        StoreKey.from(StoreKey.localIndex(TABLE_ID, 0), KeyRange.ALL),
                        StoreKey.toExclusive(StoreKey.localIndex(TABLE_ID, 0), KeyRange.ALL))
                .values()
                .forEach(value -> entries.add(StoredItem.parse(value).item()));
        return entries;
    }

    /** The items of the table that are to be in its local index, in any order. */
    List<Item> itemsWithNotes() {
        return contents(table).values().stream()
                .filter(item -> !new AttributeValue.S("").equals(item.get(NOTE)))
                .filter(item -> ItemSize.of(item) < KeySchema.MAX_SORT_KEY_BYTES)
                .toList();
    }

    /** The change records that the table's partition still has. */
    long recordsLeft() {
        return table.leader().store.keySet().stream()
                .filter(key -> StoreKey.isRow(key) && key[8] == 4)
                .count();
    }

    // ---- Time and messages

    /** Lets everything happen that follows, until all is quiet. */
    void settle() {
        for (int i = 0; i < 400; i++) {
            step();
        }
        assertThat(wire).isEmpty();
    }

    /** Everything that is in flight happens; then some time passes. */
    void step() {
        commit();
        while (!wire.isEmpty()) {
            deliver(wire.getFirst());
            commit();
        }
        pass(FeedTarget.RETRY_NANOS);
    }

    /** Everything is committed, applied and read. */
    void commit() {
        groups.values().forEach(Group::commitAll);
        table.leader().completeScans();
    }

    void pass(long nanos) {
        nowNanos += nanos;
        for (Group group : groups.values()) {
            group.leader().feedSender.advance();
        }
    }

    void deliver(Envelope envelope) {
        wire.remove(envelope);
        repeat(envelope);
    }

    /** Delivers a message that may come once more. */
    void repeat(Envelope envelope) {
        switch (envelope.message()) {
            case ApplyChanges request -> {
                Group group = groups.get(request.group());
                if (group != null) {
                    take(group.leader(), request, envelope.from());
                }
            }
            case ListEntries list -> list(list, envelope.from());
            case AskLog ask -> {
                List<LogEntry> entries =
                        ask.afterLsn() < othersKeepAfterLsn
                                ? List.of()
                                : table.entries(ask.afterLsn(), ask.toLsn());
                LogEntries answer = new LogEntries(ask.callId(), ask.group(), entries);
                wire.add(new Envelope(answer, envelope.from(), envelope.from()));
            }
            case ChangesApplied _, LogEntries _, EntriesListed _ -> {
                asker(envelope).feedSender.onAnswer(OTHER_MEMBER, envelope.message());
                asker(envelope).feedSender.advance();
            }
            case ChangesRefused notTaken ->
                    asker(envelope).feedSender.onAnswer(OTHER_MEMBER, notTaken);
            default -> throw new AssertionError("not expected: " + envelope);
        }
    }

    private void list(ListEntries list, Replica asker) {
        Replica replica = group(list.group()).leader();
        EntryListing.list(
                replica.partition,
                list,
                listed -> listed.ifPresent(page -> wire.add(new Envelope(page, replica, asker))));
        replica.completeScans();
    }

    /** No member has the log that the leader's store has the effects of. */
    void loseRecords() {
        table.leader().loseFiles();
        othersKeepAfterLsn = table.leader().appliedLsn();
    }

    private static Replica asker(Envelope envelope) {
        Replica asker = envelope.to();
        if (asker == null) {
            throw new AssertionError("an answer to nobody: " + envelope);
        }
        return asker;
    }

    private void take(Replica replica, ApplyChanges request, Replica asker) {
        replica.partition.applyChanges(
                request,
                position -> {
                    IndexMessage answer =
                            position.isPresent()
                                    ? new ChangesApplied(
                                            request.callId(),
                                            request.group(),
                                            request.source(),
                                            position.get())
                                    : new ChangesRefused(
                                            request.callId(),
                                            request.group(),
                                            request.source(),
                                            Optional.empty());
                    wire.add(new Envelope(answer, replica, asker));
                });
    }

    /** Returns the requests in flight, without the queries for a position. */
    List<Envelope> requests() {
        return wire.stream()
                .filter(envelope ->
                        envelope.message() instanceof ApplyChanges request
                                && request.command().size() > 0)
                .toList();
    }

    /** Where a partition of the index says that it is with the table's partition. */
    FeedPosition position(int target) {
        FeedPosition[] found = {FeedPosition.START};
        target(target)
                .leader()
                .partition
                .applyChanges(
                        new ApplyChanges(
                                ++lastCall,
                                target(target).id,
                                table.id,
                                FeedPosition.START,
                                Bytes.EMPTY),
                        position -> found[0] = position.orElseThrow());
        return found[0];
    }

    // ---- Groups

    /** A replication group: one log, and a leader. */
    final class Group {
        final GroupId id;
        final ReplicaDescriptor descriptor;
        final List<LogEntry> log = new ArrayList<>();
        private Ballot ballot = new Ballot(1, SampleTables.NODE_A);
        private @Nullable Replica leader;

        Group(long id, long tableId, KeyRange range, Optional<TableSchema> localSchema) {
            this.id = new GroupId(id);
            this.descriptor =
                    new ReplicaDescriptor(this.id, tableId, range, List.of(), localSchema);
        }

        Replica leader() {
            if (leader == null) {
                throw new AssertionError("nobody leads " + id);
            }
            return leader;
        }

        /** Another replica leads. The one that led is returned, and does not know of it. */
        @Nullable Replica elect() {
            Replica before = leader;
            Replica next = new Replica(IndexedTable.this, this);
            while (next.takenLsn() < log.size()) {
                next.takeNext();
            }
            next.store();
            lead(next);
            return before;
        }

        /** The leader loses its leadership, and gets it again. */
        void electAgain() {
            leader().stopLeading();
            lead(leader());
        }

        private void lead(Replica next) {
            ballot = ballot.next(SampleTables.NODE_B);
            log.add(new LogEntry(log.size() + 1, ballot, LogEntry.Kind.BALLOT_START, new byte[0]));
            leader = next;
            next.partition.startLeading(log.size());
            next.feedSender.reset();
            commitAll();
        }

        /** Entries that are not committed are lost, as where no quorum had them. */
        void loseTail() {
            while (log.size() > leader().takenLsn()) {
                log.removeLast();
            }
        }

        OptionalLong propose(Replica proposer, byte[] command) {
            if (!proposer.equals(leader)) {
                return OptionalLong.empty();
            }
            log.add(new LogEntry(log.size() + 1, ballot, LogEntry.Kind.COMMAND, command));
            return OptionalLong.of(log.size());
        }

        List<LogEntry> entries(long afterLsn, long toLsn) {
            long end = Math.min(toLsn, afterLsn + ENTRIES_A_PAGE);
            return List.copyOf(log.subList((int) afterLsn, (int) end));
        }

        long lastLsn() {
            return log.size();
        }

        boolean commitNext() {
            Replica replica = leader();
            if (replica.takenLsn() == log.size()) {
                return false;
            }
            replica.takeNext();
            if (!storesLag) {
                replica.store();
            }
            replica.feedSender.advance();
            return true;
        }

        /** And the store has it. */
        void commitAll() {
            boolean more = commitNext();
            while (more) {
                more = commitNext();
            }
            store();
        }

        void store() {
            leader().store();
            leader().feedSender.advance();
        }
    }
}
