package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.RolloutTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records of all tables, as they were last read from the system group or written to it. Only
 * the current task of the {@link ChangeQueue} writes them.
 *
 * <p>From feature level 6 on, a record that has changed is stored as {@linkplain TableParts many
 * items}. One conditional write still commits the change.
 */
public final class TableRecords {
    /** A property by which tables are found without reading the others. */
    public enum Trait {
        /** The table has replicas in other regions, or remembers a removed one. */
        GLOBAL,
        RESTORING,
        DELETING,
        STREAMS,
        IGNORED_POLICY,
        /** The table is that of a rollout. */
        HOLDS_LEVEL;

        private boolean isOf(TableRecord record) {
            return switch (this) {
                case GLOBAL ->
                        record.table().settings().global() != null
                                || record.table().settings().former().hasLostRegions();
                case RESTORING -> record.table().isRestoring();
                case DELETING -> record.status() == TableStatus.DELETING;
                case STREAMS -> !record.streams().isEmpty();
                case IGNORED_POLICY -> !record.ignoredPolicies().isEmpty();
                case HOLDS_LEVEL -> record.table().name().equals(RolloutTable.NAME);
            };
        }
    }

    private final ConditionalWriter writer;
    private final PartWriter partWriter;
    private final EndedGroups ended;
    private final IntSupplier level;
    private final Supplier<Counters> counters;

    private TreeMap<String, TableRecord> tables = new TreeMap<>();
    private TreeMap<TableId, TableRecord> byId = new TreeMap<>();
    private TreeMap<GroupId, TableId> groups = new TreeMap<>();
    private TreeMap<TableId, TableId> owners = new TreeMap<>();
    private TreeMap<TableId, TableRecord> dropped = new TreeMap<>();

    private Consumer<TableDescriptor> onForgotten = _ -> {};

    private final Map<Trait, NavigableMap<TableId, TableRecord>> byTrait =
            new EnumMap<>(Trait.class);
    private int partitionCount;

    /** The items that hold the partitions of each table, including dropped tables. */
    private TreeMap<TableId, TableParts> parts = new TreeMap<>();

    TableRecords(
            ConditionalWriter writer,
            PartWriter partWriter,
            EndedGroups ended,
            IntSupplier level,
            Supplier<Counters> counters) {
        this.writer = writer;
        this.partWriter = partWriter;
        this.ended = ended;
        this.level = level;
        this.counters = counters;
    }

    public Optional<TableRecord> find(String accountId, String tableName) {
        return Optional.ofNullable(tables.get(SystemItems.sortKey(accountId, tableName)));
    }

    public Optional<TableRecord> find(TableId table) {
        return Optional.ofNullable(byId.get(table));
    }

    public Optional<TableId> tableOf(GroupId group) {
        return Optional.ofNullable(groups.get(group));
    }

    public Collection<TableRecord> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** Returns the tables of an account, as a view that costs no copy. */
    public Collection<TableRecord> tablesOf(String accountId) {
        String from = SystemItems.sortKey(accountId, "");
        return Collections.unmodifiableCollection(
                tables.subMap(from, from + Character.MAX_VALUE).values());
    }

    /** Returns the tables of this name. It takes one look-up for each account. */
    public List<TableRecord> named(String tableName) {
        List<TableRecord> found = new ArrayList<>();
        for (var first = tables.firstEntry(); first != null; ) {
            String account = first.getValue().table().accountId();
            find(account, tableName).ifPresent(found::add);
            first = tables.higherEntry(SystemItems.sortKey(account, "") + Character.MAX_VALUE);
        }
        return found;
    }

    /** Returns a view of the tables that have the trait. */
    public NavigableMap<TableId, TableRecord> with(Trait trait) {
        return Collections.unmodifiableNavigableMap(indexOf(trait));
    }

    private NavigableMap<TableId, TableRecord> indexOf(Trait trait) {
        return byTrait.computeIfAbsent(trait, _ -> new TreeMap<>());
    }

    /** Returns the number of partitions of all tables and their indexes. */
    public int partitionCount() {
        return partitionCount;
    }

    /** Returns the deleted tables whose streams may still be readable. */
    public Collection<TableRecord> dropped() {
        return Collections.unmodifiableCollection(dropped.values());
    }

    /** Returns the table with the next higher identifier. */
    public Optional<TableRecord> after(TableId table) {
        return Optional.ofNullable(byId.higherEntry(table)).map(Map.Entry::getValue);
    }

    /** Returns the table that has this identifier, or a global index with it. */
    public Optional<TableId> tableOf(TableId owner) {
        return Optional.ofNullable(owners.get(owner));
    }

    /** Returns the next page of the groups that no table has or will have. */
    public GroupRanges nextEnded() {
        return ended.nextPage(groups.navigableKeySet());
    }

    /**
     * Replaces all records by those that were read, and deletes the parts that none names.
     *
     * @return the tables, each of which the caller must {@link #remember}
     */
    List<TableRecord> replaceAll(StoredTables read) {
        owners = new TreeMap<>();
        tables = new TreeMap<>();
        byId = new TreeMap<>();
        groups = new TreeMap<>();
        dropped = new TreeMap<>();
        parts = new TreeMap<>();
        byTrait.clear();
        partitionCount = 0;
        for (StoredTables.StoredTable table : read.live()) {

            parts.put(table.record().id(), table.parts());
        }
        for (StoredTables.StoredTable table : read.dropped()) {
            dropped.put(table.record().id(), table.record());
            parts.put(table.record().id(), table.parts());
        }
        read.droppedWithoutParts().forEach(record -> forgetDropped(record, () -> {}));
        List<PartName> unused = read.unused();
        Set<PartName> named = new HashSet<>();
        unused.stream()
                .map(PartName::table)
                .distinct()
                .forEach(table -> named.addAll(parts.getOrDefault(table, TableParts.NONE).names()));
        Invariants.check(
                unused.stream().noneMatch(named::contains),
                "a part is deleted that a record names");
        partWriter.delete(unused);
        return read.live().stream().map(StoredTables.StoredTable::record).toList();
    }

    private TableParts partsOf(TableRecord record) {
        return parts.getOrDefault(record.id(), TableParts.NONE);
    }

    /**
     * Deletes the parts of a removed record, unless it still exists as a table or a dropped table.
     */
    private void release(TableRecord record) {
        if (!byId.containsKey(record.id()) && !dropped.containsKey(record.id())) {
            partWriter.delete(partsOf(record).names());
            parts.remove(record.id());
            onForgotten.accept(record.table());
        }
    }

    /** Sets who learns that the last record of a deleted table is gone. */
    public void onForgotten(Consumer<TableDescriptor> listener) {
        onForgotten = listener;
    }

    void remember(TableRecord record) {
        TableId id = record.id();
        Invariants.check(
                id.value() < counters.get().nextTable(),
                "a table's identifier was never given",
                id.value(),
                counters.get().nextTable());
        tables.put(SystemItems.sortKey(record.table().accountId(), record.table().name()), record);
        unindex(byId.put(id, record));
        partitionCount += record.table().partitionCount();
        Stream.of(Trait.values())
                .filter(trait -> trait.isOf(record))
                .forEach(trait -> indexOf(trait).put(id, record));
        record.table().partitionsByOwner().keySet().forEach(owner -> owners.put(owner, id));
        ended.created(id);
        for (PartitionDescriptor part : record.table().allPartitions()) {
            own(new GroupId(part.groupId()), id);
        }
        // Without an owner, the replicas of a planned child would be dropped as orphans.
        record.splits().forEach(split -> own(split.child(), id));
    }

    private void unindex(@Nullable TableRecord record) {
        if (record != null) {
            partitionCount -= record.table().partitionCount();
            byTrait.values().forEach(index -> index.remove(record.id()));
        }
    }

    private void own(GroupId group, TableId table) {
        TableId before = groups.put(group, table);
        Invariants.check(
                before == null || before.equals(table),
                "a group belongs to two tables",
                group,
                table);
    }

    private void forget(TableRecord record) {
        tables.remove(SystemItems.sortKey(record.table().accountId(), record.table().name()));
        unindex(byId.remove(record.id()));
        record.table().partitionsByOwner().keySet().forEach(owners::remove);
        for (PartitionDescriptor part : record.table().allPartitions()) {
            groups.remove(new GroupId(part.groupId()));
        }
        record.splits().forEach(split -> groups.remove(split.child()));
    }

    // ---- Writing

    public void create(TableRecord record, Consumer<Commit> then) {
        writer.put(
                        keyOf(record),
                        writeId -> SystemItems.encode(record, writeId),
                        SystemItems.ABSENT,
                        commit -> {
                            if (commit == Commit.DONE) {
                                remember(record);
                            } else if (commit != Commit.REFUSED) {
                                ended.addInDoubt(record);
                            }
                            then.accept(commit);
                        })
                .once()
                .send();
    }

    public void replace(TableRecord before, TableRecord after, Consumer<Commit> then) {
        Invariants.check(
                after.version() > before.version(),
                "a change keeps the version",
                before.version(),
                after.version());
        TableParts.PartsChange change =
                level.getAsInt() >= FeatureLevel.PARTITIONS_APART
                        ? partsOf(before).changeTo(after)
                        : new TableParts.PartsChange(TableParts.NONE, List.of(), List.of());

        for (PartName part : change.replaced()) {
            Invariants.check(
                    part.version() < after.version(),
                    "a change deletes a part of its own",
                    part,
                    after.version());
        }
        ConditionalWriter.Write decision =
                writer.put(
                        keyOf(before),
                        writeId -> SystemItems.encode(after, change.after(), writeId),
                        SystemItems.unchanged(before),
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

    public void remove(TableRecord record, Consumer<Commit> then) {
        writer.delete(
                        keyOf(record),
                        SystemItems.unchanged(record),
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
     * Copies a table that is about to be removed to the dropped tables. An earlier auto-admin may
     * have done so already. Its copy of an earlier version is replaced, since those parts may be
     * gone.
     */
    public void drop(TableRecord record, Consumer<Commit> then) {
        writer.put(
                        SystemItems.droppedKey(record),
                        writeId -> SystemItems.encodeDropped(record, partsOf(record), writeId),
                        SystemItems.before(record),
                        commit -> {
                            if (commit != Commit.REFUSED) {
                                dropped.put(record.id(), record);
                            }
                            then.accept(commit);
                        })
                .send();
    }

    /** Deletes the record of a dropped table. */
    public void forgetDropped(TableRecord record, Runnable then) {
        writer.delete(
                        SystemItems.droppedKey(record),
                        SystemItems.unchanged(record),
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

    static PlacementKey keyOf(TableRecord record) {
        return SystemItems.tableKey(
                SystemItems.sortKey(record.table().accountId(), record.table().name()));
    }
}
