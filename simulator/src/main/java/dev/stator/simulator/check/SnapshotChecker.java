package dev.stator.simulator.check;

import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a snapshot leaves exactly the rows that the log produces up to the snapshot's
 * position. It checks at once, since later entries would overwrite most wrong rows.
 */
final class SnapshotChecker {

    /** A row and the hash of its value; null where it is deleted. */
    private record HashedRow(byte[] key, @Nullable Integer hash) {}

    private record EntryEffect(List<RangeDelete> rangeDeletes, List<HashedRow> rows) {}

    private final Violations violations;
    private final Map<Long, NavigableMap<Long, EntryEffect>> effects = new HashMap<>();

    /** The parent of each group that was split off. */
    private final Map<Long, Long> parents = new HashMap<>();

    SnapshotChecker(Violations violations) {
        this.violations = violations;
    }

    /** An entry is applied for the first time. */
    void committed(StoreBatch batch) {
        List<HashedRow> rows = new ArrayList<>();
        for (StoreWrite write : batch.writes()) {
            Integer hash =
                    write instanceof StoreWrite.Put put
                            ? Arrays.hashCode(put.value().toArray())
                            : null;
            rows.add(new HashedRow(write.key(), hash));
        }
        // A node without a split's child deletes the child's items and tombstones; the log does
        // not.
        boolean dropsChild =
                batch.rangeDeletes().stream()
                        .anyMatch(gone -> StoreKey.isItem(gone.range().from()));
        effects.computeIfAbsent(batch.groupId(), _ -> new TreeMap<>())
                .put(
                        batch.appliedLsn(),
                        new EntryEffect(
                                batch.rangeDeletes().stream()
                                        .filter(gone ->
                                                !dropsChild || StoreKey.isRow(gone.range().from()))
                                        .toList(),
                                rows));
    }

    /** A child begins with the rows of its parent, and those of this batch. */
    void splitOff(long parent, StoreBatch first) {
        if (parents.putIfAbsent(first.groupId(), parent) == null) {
            committed(first);
        }
    }

    /** The store has the last batch of a snapshot, and nothing later of that group. */
    void snapshotInstalled(SimulatedNode node, GroupId group) {
        StorePosition position = node.position(group).orElse(null);
        Optional<ReplicaDescriptor> origin = node.replica(group).map(ReplicaStatus::origin);
        if (position == null || position.appliedLsn() == 0 || origin.isEmpty()) {
            return; // The replica or the store was dropped meanwhile.
        }
        List<StoreRange> ranges =
                StoreKey.allOf(
                        PartitionState.decode(position.state()).splits().narrow(origin.get()));
        NavigableMap<byte[], Integer> expected = rowsAt(group.value(), position.appliedLsn());
        expected.keySet().removeIf(key -> ranges.stream().noneMatch(range -> range.contains(key)));
        NavigableMap<byte[], Integer> found = new TreeMap<>(Arrays::compareUnsigned);
        try {
            for (StoreRange part : ranges) {
                node.store()
                        .scan(part, (key, value) -> found.put(key, Arrays.hashCode(value)) == null);
            }
        } catch (IOException e) {
            return; // The store is damaged, which the replica will detect.
        }
        if (!found.equals(expected)) {
            violations.add(
                    Property.SNAPSHOTS,
                    "the snapshot of group %s on %s is not what the log has made up to LSN %d"
                            .formatted(group, node.name(), position.appliedLsn()));
        }
    }

    /** The batch must give its range the rows that the log produces up to its position. */
    void repaired(SimulatedNode node, StoreBatch batch) {
        StoreRange range = batch.rangeDeletes().getFirst().range();
        NavigableMap<byte[], Integer> given = new TreeMap<>(Arrays::compareUnsigned);
        for (StoreWrite row : batch.writes()) {
            given.put(row.key(), Arrays.hashCode(((StoreWrite.Put) row).value().toArray()));
        }
        if (!given.equals(
                rowsAt(batch.groupId(), batch.appliedLsn()).subMap(range.from(), range.to()))) {
            violations.add(
                    Property.SNAPSHOTS,
                    "a repair of group %d on %s is not what the log has made up to LSN %d"
                            .formatted(batch.groupId(), node.name(), batch.appliedLsn()));
        }
    }

    private NavigableMap<byte[], Integer> rowsAt(long group, long lsn) {
        NavigableMap<Long, EntryEffect> log = effects.getOrDefault(group, new TreeMap<>());
        Long parent = parents.get(group);
        NavigableMap<byte[], Integer> rows =
                parent == null
                        ? new TreeMap<>(Arrays::compareUnsigned)
                        : rowsAt(parent, log.firstKey());
        for (EntryEffect effect : log.headMap(lsn, true).values()) {
            for (RangeDelete delete : effect.rangeDeletes()) {
                StoreRange range = delete.range();
                rows.subMap(range.from(), range.to()).clear();
            }
            effect.rows().forEach(row -> rows.compute(row.key(), (_, _) -> row.hash()));
        }
        return rows;
    }
}
