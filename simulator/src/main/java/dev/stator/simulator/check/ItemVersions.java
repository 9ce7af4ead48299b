package dev.stator.simulator.check;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.simulator.cluster.ShardMonitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Every committed version of every item, taken from what replicas give their stores. It shares no
 * code with the spool, and computes what a table held at a timestamp.
 */
final class ItemVersions implements ShardMonitor {
    /**
     * One version of an item. A store's batch lacks the timestamp of a delete. That timestamp
     * equals the partition's highest delete timestamp if this delete alone has raised it, and is
     * otherwise no greater.
     *
     * @param value null for a delete
     * @param timeRecord the time from which the version counts, if that is not its timestamp
     */
    private record TimedVersion(
            @Nullable StoreValue value,
            long maxDeleteMicros,
            boolean isExact,
            TimeRecord timeRecord) {}

    private record EntryKey(long group, long lsn, Ballot ballot) {}

    private final Map<TableId, NavigableMap<PlacementKey, List<TimedVersion>>> tables =
            new HashMap<>();
    private final Map<Long, Long> maxDeleteMicros = new HashMap<>();

    private final Map<EntryKey, TimeRecord> timeRecords = new HashMap<>();

    @Override
    public void written(GroupId group, ReplicaRecord record) {
        if (record
                instanceof ReplicaRecord.Progress(GroupRecord.Appended(List<LogEntry> entries))) {
            for (LogEntry entry : entries) {
                if (entry.kind() == LogEntry.Kind.COMMAND) {
                    noteTimeRecord(group, entry);
                }
            }
        }
    }

    private void noteTimeRecord(GroupId group, LogEntry entry) {
        BinaryReader reader = new BinaryReader(entry.payload());
        var _ = CommandCodec.read(reader);
        TimeRecord timeRecord = CommandCodec.readTimeRecord(reader);
        if (timeRecord.isPresent()) {
            timeRecords.put(new EntryKey(group.value(), entry.lsn(), entry.ballot()), timeRecord);
        }
    }

    /** Called when an entry is applied for the first time. */
    void committed(StoreBatch batch) {
        PartitionState state = PartitionState.decode(batch.state());
        long highest = state.maxDeleteMicros();
        TimeRecord timeRecord =
                timeRecords.getOrDefault(
                        new EntryKey(batch.groupId(), batch.appliedLsn(), state.appliedBallot()),
                        TimeRecord.NONE);
        Long before = maxDeleteMicros.put(batch.groupId(), highest);
        boolean isRaised = before != null && highest > before;
        long deletes =
                batch.writes().stream()
                        .filter(write ->
                                write instanceof StoreWrite.Delete && StoreKey.isItem(write.key()))
                        .count();
        for (StoreWrite write : batch.writes()) {
            if (StoreKey.isItem(write.key())) {
                StoreValue value = write instanceof StoreWrite.Put put ? put.value() : null;
                tables.computeIfAbsent(tableOf(write), _ -> new TreeMap<>())
                        .computeIfAbsent(StoreKey.placementKey(write.key()), _ -> new ArrayList<>())
                        .add(
                                new TimedVersion(
                                        value, highest, isRaised && deletes == 1, timeRecord));
            }
        }
    }

    private static TableId tableOf(StoreWrite write) {
        return new TableId(ByteBuffer.wrap(write.key()).getLong());
    }

    /**
     * Describes the first key in which a copy differs from the table at a timestamp.
     *
     * @param hashes the hash of each item of the copy
     */
    Optional<String> difference(TableId table, long micros, Map<PlacementKey, Integer> hashes) {
        NavigableMap<PlacementKey, List<TimedVersion>> items =
                tables.getOrDefault(table, new TreeMap<>());
        TreeSet<PlacementKey> keys = new TreeSet<>(items.keySet());
        keys.addAll(hashes.keySet());
        for (PlacementKey key : keys) {
            StoredItem last = null;
            boolean mayBeDeleted = false;
            for (TimedVersion version : items.getOrDefault(key, List.of())) {
                if (version.timeRecord().isPresent()) {
                    if (version.timeRecord().micros() <= micros) {
                        last = version.value() == null ? null : StoredItem.parse(version.value());
                        mayBeDeleted = false;
                    }
                } else if (version.value() != null) {
                    StoredItem item = StoredItem.parse(version.value());
                    if (item.timestampMicros() <= micros) {
                        last = item;
                        mayBeDeleted = false;
                    }
                } else if (version.maxDeleteMicros() <= micros) {
                    last = null;
                } else {
                    mayBeDeleted |= !version.isExact();
                }
            }
            Integer found = hashes.get(key);
            Integer expected = last == null ? null : last.item().hashCode();
            if (!Objects.equals(found, expected) && !(found == null && mayBeDeleted)) {
                return Optional.of(describe(key, found != null, last));
            }
        }
        return Optional.empty();
    }

    private static String describe(
            PlacementKey key, boolean isThere, @Nullable StoredItem expected) {
        if (expected == null) {
            return "it has an item of key %s, which was not there".formatted(key);
        }
        return "it %s the item of key %s with timestamp %d"
                .formatted(
                        isThere ? "has another version of" : "lacks",
                        key,
                        expected.timestampMicros());
    }
}
