package dev.stator.simulator.check;

import dev.stator.model.capacity.IndexEntry;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ChangeRecord;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.simulator.cluster.ShardMonitor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks the feeds of global indexes entry by entry, from the committed logs. A change that is
 * skipped shows at once, even where a later write to the item would hide it.
 *
 * <ul>
 *   <li>The position of an index never falls, and never passes what its table has committed.
 *   <li>An index passes a change record only with the changes that the record requires, or to begin
 *       a repair.
 *   <li>Change records are truncated only once all indexes have passed them.
 * </ul>
 */
final class FeedChecker {

    private final Violations violations;
    private final Map<GroupId, Partition> partitions = new HashMap<>();

    /** A put or delete of an index entry, which a change record of the table requires. */
    private record PendingChange(long lsn, TableId index, PlacementKey key, boolean isPut) {
        @Override
        public String toString() {
            return "the record of LSN %d, though index %s has yet to %s the entry of key %s"
                    .formatted(lsn, index, isPut ? "put" : "delete", key);
        }
    }

    private static final class Partition {
        private final ReplicaDescriptor origin;
        private final List<KeyRange> splitOff = new ArrayList<>();
        private long committedLsn;

        // Only a table's partition uses these two fields.
        private Optional<TableMetadata> metadata = Optional.empty();
        private final List<PendingChange> pending = new ArrayList<>();

        /** An index partition's position in each partition of its table. */
        private final Map<GroupId, Long> positions = new HashMap<>();

        Partition(ReplicaDescriptor origin) {
            this.origin = origin;
        }

        boolean isTargetOf(PendingChange change) {
            return change.index().value() == origin.tableId()
                    && origin.range().contains(change.key())
                    && splitOff.stream().noneMatch(range -> range.contains(change.key()));
        }

        List<SecondaryIndex.Global> indexes() {
            return metadata.map(TableMetadata::kept).orElse(List.of());
        }
    }

    FeedChecker(Violations violations) {
        this.violations = violations;
    }

    ShardMonitor monitor() {
        return new Monitor();
    }

    /** Finds the log entry of each batch that is the first to apply its LSN. */
    private final class Monitor implements ShardMonitor {
        private final Map<GroupId, NavigableMap<Long, LogEntry>> logs = new HashMap<>();

        @Override
        public void recovered(GroupId group, ReplicaRecord record) {
            written(group, record);
        }

        @Override
        public void written(GroupId group, ReplicaRecord record) {
            if (record instanceof ReplicaRecord.Hosted(var descriptor, var state, var _)) {
                partitions.computeIfAbsent(group, _ -> new Partition(descriptor));
                note(group, state.entries());
            } else if (record
                    instanceof ReplicaRecord.Progress(GroupRecord.Appended(var entries))) {
                note(group, entries);
            }
        }

        private void note(GroupId group, List<LogEntry> entries) {
            Partition partition = partitions.get(group);
            if (partition != null && !entries.isEmpty()) {
                var log = logs.computeIfAbsent(group, _ -> new TreeMap<>());
                entries.forEach(entry -> log.put(entry.lsn(), entry));
                log.headMap(partition.committedLsn, true).clear();
            }
        }

        @Override
        public void applying(StoreBatch batch) {
            GroupId group = new GroupId(batch.groupId());
            Partition partition = partitions.get(group);
            var log = logs.get(group);
            LogEntry entry = log == null ? null : log.remove(batch.appliedLsn());
            if (partition != null && entry != null && entry.lsn() > partition.committedLsn) {
                partition.committedLsn = entry.lsn();
                if (entry.kind() == LogEntry.Kind.COMMAND) {
                    committed(partition, entry);
                }
            }
        }
    }

    private void committed(Partition partition, LogEntry entry) {
        switch (CommandCodec.decode(entry.payload())) {
            case Command.TableDefined(TableMetadata metadata, var _) ->
                    define(partition, Optional.of(metadata));
            case Command.SplitOff split -> split(partition, entry.lsn(), split);
            case Command.IndexChanges changes -> indexApplied(partition, changes);
            case Command.RecordsTruncated(long upToLsn, var _) ->
                    partition.pending.stream()
                            .filter(change -> change.lsn() <= upToLsn)
                            .findFirst()
                            .ifPresent(change -> violated(partition, "truncates " + change));
            default -> {
                if (!partition.indexes().isEmpty()) {
                    ChangeRecord.in(entry, 0).ifPresent(record -> addPending(partition, record));
                }
            }
        }
    }

    private static void define(Partition partition, Optional<TableMetadata> metadata) {
        partition.metadata = metadata;
        List<TableId> kept =
                partition.indexes().stream().map(index -> index.placement().id()).toList();
        partition.pending.removeIf(change -> !kept.contains(change.index()));
    }

    private void split(Partition parent, long lsn, Command.SplitOff split) {
        Partition child =
                new Partition(
                        new ReplicaDescriptor(
                                split.child(),
                                parent.origin.tableId(),
                                split.range(),
                                split.members()));
        child.committedLsn = lsn;
        child.metadata = split.metadata();
        child.positions.putAll(parent.positions);
        partitions.put(split.child(), child);
        parent.splitOff.add(split.range());
        define(parent, split.metadata());
    }

    private static void addPending(Partition source, ChangeRecord record) {
        KeySchema tableKey = source.metadata.orElseThrow().schema().key();
        List<Command.Change> changes = record.changes().changes();
        for (SecondaryIndex.Global index : source.indexes()) {
            IndexEntries entries = new IndexEntries(tableKey, index);
            TableId id = index.placement().id();
            for (int i = 0; i < changes.size(); i++) {
                Optional<PlacementKey> before =
                        record.changes().before().get(i).flatMap(entries::placementOf);
                Optional<PlacementKey> after =
                        changes.get(i) instanceof Command.Change.Put put
                                ? entries.of(put.item().item()).map(IndexEntry::key)
                                : Optional.empty();
                if (before.isPresent() && !before.equals(after)) {
                    source.pending.add(new PendingChange(record.lsn(), id, before.get(), false));
                }
                after.ifPresent(
                        key -> source.pending.add(new PendingChange(record.lsn(), id, key, true)));
            }
        }
    }

    private void indexApplied(Partition target, Command.IndexChanges chunk) {
        Partition source = partitions.get(chunk.source());
        long lsn = chunk.position().lsn();
        Long before = target.positions.put(chunk.source(), lsn);
        if (source == null || lsn > source.committedLsn || (before != null && lsn < before)) {
            violated(target, "goes from LSN %s of %s to %d".formatted(before, chunk.source(), lsn));
            return;
        }
        Predicate<PendingChange> isPassed =
                change -> change.lsn() <= lsn && target.isTargetOf(change);
        boolean beginsRepair = chunk.position().isInRepair() && chunk.changes().isEmpty();
        if (!beginsRepair) {
            Map<PlacementKey, Boolean> applied = new HashMap<>();
            chunk.changes()
                    .forEach(change ->
                            applied.put(change.key(), change instanceof Command.Change.Put));
            Map<PlacementKey, Boolean> expected = new HashMap<>();
            source.pending.stream()
                    .filter(isPassed)
                    .forEach(change -> expected.put(change.key(), change.isPut()));
            if (!applied.entrySet().containsAll(expected.entrySet())) {
                violated(target, "skips changes of %s up to LSN %d".formatted(chunk.source(), lsn));
            }
        }
        source.pending.removeIf(isPassed);
    }

    private void violated(Partition partition, String what) {
        violations.add(Property.FEEDS, "group " + partition.origin.group() + " " + what);
    }
}
