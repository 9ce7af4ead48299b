package dev.stator.simulator.global;

import dev.stator.model.Item;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.Tombstone;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.simulator.check.Descriptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** What one region's table has committed, as read from the batches that its stores are given. */
final class RegionLog {
    private static final long TABLE_ID_MASK = (1L << 56) - 1;

    /** An item or a tombstone. */
    record Row(PlacementKey key, Version version, Optional<Item> item) {
        /** Returns the client's write that has created the item; zero for a tombstone. */
        long writeId() {
            return item.map(WorkloadItems::writeId).orElse(0L);
        }

        @Override
        public String toString() {
            return "%s of key (%s) at %d in %s"
                    .formatted(
                            item.isEmpty() ? "the delete" : "write " + writeId(),
                            Descriptions.list(key.values(), Descriptions::of),
                            version.micros(),
                            version.region());
        }
    }

    interface Listener {
        /** Called before the log has the row. */
        void written(Row row, boolean isGlobal);

        void purged(Row tombstone);

        /** The key's earlier versions need not reach a region that joins later. */
        void forgotten(PlacementKey key);

        void becameRegional();
    }

    /** The last row of each key, also if it has been purged. */
    final SortedMap<PlacementKey, Row> rows = new TreeMap<>();

    final Set<PlacementKey> purged = new HashSet<>();
    final List<StoreWrite> itemWrites = new ArrayList<>();

    private final String region;
    private final Map<Long, Long> lsns = new HashMap<>();
    private final Set<Long> globalGroups = new HashSet<>();

    /** Tables up to this id have been deleted. */
    private final long formerTableId;

    private long tableId;

    RegionLog(String region, long formerTableId) {
        this.region = region;
        this.formerTableId = formerTableId;
        this.tableId = formerTableId;
    }

    RegionLog copy() {
        RegionLog copy = new RegionLog(region, formerTableId);
        copy.rows.putAll(rows);
        copy.purged.addAll(purged);
        copy.itemWrites.addAll(itemWrites);
        copy.lsns.putAll(lsns);
        copy.globalGroups.addAll(globalGroups);
        copy.tableId = tableId;
        return copy;
    }

    /** Returns the log of a table that replaces this deleted one. */
    RegionLog successor() {
        return new RegionLog(region, tableId);
    }

    List<Item> items() {
        return rows.values().stream().flatMap(row -> row.item().stream()).toList();
    }

    List<Row> tombstones() {
        return rows.values().stream()
                .filter(row -> row.item().isEmpty() && !purged.contains(row.key()))
                .toList();
    }

    /**
     * Records the batch if no other replica has applied its entry yet.
     *
     * @param isOfTable whether a table's id is one that the global table has or had
     */
    void applied(StoreBatch batch, LongPredicate isOfTable, Listener listener) {
        long group = batch.groupId();
        if (group == GroupId.SYSTEM.value() || batch.appliedLsn() <= lsns.getOrDefault(group, 0L)) {
            return;
        }
        lsns.put(group, batch.appliedLsn());
        batch.child()
                .ifPresent(child -> {
                    lsns.put(child.groupId(), child.appliedLsn());
                    if (globalGroups.contains(group)) {
                        globalGroups.add(child.groupId());
                    }
                });
        if (batch.writes().stream().anyMatch(RegionLog::movesIndex)) {
            return;
        }
        boolean isGlobal = globalGroups.contains(group);
        for (StoreWrite write : batch.writes()) {
            if (!StoreKey.isRow(write.key())) {
                if (isOfTable.test(tableOf(write))) {
                    take(write, isGlobal, listener);
                }
            } else if (write instanceof StoreWrite.Put put
                    && Arrays.equals(put.key(), StoreKey.metadata(new GroupId(group)))) {
                define(batch, put, listener);
            }
        }
    }

    private static boolean movesIndex(StoreWrite write) {
        return StoreKey.isRow(write.key()) && StoreKey.sourceOf(write.key()).isPresent();
    }

    private void define(StoreBatch batch, StoreWrite.Put metadata, Listener listener) {
        Command.TableDefined defined =
                (Command.TableDefined)
                        CommandCodec.decode(SealedRow.open(metadata.value().toArray()));
        GlobalTable.Definition global = defined.metadata().definition().global();
        if (globalGroups.contains(batch.groupId())
                && (global == null || global.remoteIds().isEmpty())) {
            listener.becameRegional();
        }
        if (global != null) {
            globalGroups.add(batch.groupId());
        } else {
            globalGroups.remove(batch.groupId());
        }
        for (Row row : List.copyOf(rows.values())) {
            byte[] key = StoreKey.of(StoreKey.tombstones(tableId), row.key());
            if (row.item().isEmpty()
                    && batch.rangeDeletes().stream().anyMatch(gone -> gone.range().contains(key))) {
                forget(row.key(), listener);
            }
        }
    }

    private static long tableOf(StoreWrite write) {
        return ByteBuffer.wrap(write.key()).getLong() & TABLE_ID_MASK;
    }

    private void take(StoreWrite write, boolean isGlobal, Listener listener) {
        long prefix = ByteBuffer.wrap(write.key()).getLong();
        long table = tableOf(write);
        boolean isTombstone = prefix == StoreKey.tombstones(table);
        if (table <= formerTableId || !(isTombstone || StoreKey.isItem(write.key()))) {
            return;
        }
        PlacementKey key = StoreKey.placementKey(write.key());
        if (write instanceof StoreWrite.Put put && isTombstone) {
            tableId = table;
            put(
                    new Row(
                            key,
                            Tombstone.parse(put.value().toArray()).version(),
                            Optional.empty()),
                    isGlobal,
                    listener);
        } else if (write instanceof StoreWrite.Put put) {
            StoredItem stored = StoredItem.parse(put.value());
            if (WorkloadItems.writeId(stored.item())
                    != 0) { // The server's own tables have no such id.
                tableId = table;
                itemWrites.add(write);
                put(
                        new Row(key, stored.version(region), Optional.of(stored.item())),
                        isGlobal,
                        listener);
            }
        } else if (isTombstone) {
            purged.add(key);
            listener.purged(Objects.requireNonNull(rows.get(key)));
            listener.forgotten(key);
        } else if (table == tableId) {
            itemWrites.add(write);
            if (!isGlobal) {
                forget(key, listener);
            }
        }
    }

    private void put(Row row, boolean isGlobal, Listener listener) {
        if (!isGlobal) {
            listener.forgotten(row.key());
        }
        listener.written(row, isGlobal);
        rows.put(row.key(), row);
        purged.remove(row.key());
    }

    private void forget(PlacementKey key, Listener listener) {
        rows.remove(key);
        purged.remove(key);
        listener.forgotten(key);
    }
}
