package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.HistoryChecker.require;
import static dev.stator.storagenode.partition.LeaderFixture.TABLE_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.Tombstone;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a replica's store with the model at the position that the store has applied. */
record StoredRows(ScriptedHost host, GroupId group, PlainTable table) {
    void checkState() {
        PartitionState state = PartitionState.decode(host.state);
        require(
                state.maxDeleteMicros() == table.lastDeleteMicros(),
                "the state has the latest timestamp of a delete",
                state,
                table.lastDeleteMicros());
        for (var row : table.rows().entrySet()) {
            PlainTable.Stamped item = row.getValue().stamped();
            require(
                    item == null
                            || item.micros() <= state.timestampBoundMicros()
                            || !table.range().contains(row.getKey()),
                    "no item is later than the bound of timestamps",
                    item,
                    state);
        }
    }

    void check(PlacementKey key) {
        PlainTable.Row row = table.row(key);
        byte[] value = host.store.get(StoreKey.of(TABLE_ID, key));
        PlainTable.Stamped found = null;
        if (value != null) {
            StoredItem item = StoredItem.parse(value);
            require(item.sizeBytes() == ItemSize.of(item.item()), "an item has its size", key);
            found =
                    new PlainTable.Stamped(
                            item.item(), item.timestampMicros(), item.version(PlainTable.REGION));
        }
        require(
                Objects.equals(found, row.stamped()),
                "an item, its timestamp and its version are the model's",
                found,
                row);
        byte[] sealed = host.store.get(StoreKey.of(StoreKey.tombstones(TABLE_ID), key));
        Tombstone tombstone = sealed == null ? null : Tombstone.parse(sealed);
        require(
                Objects.equals(tombstone, row.tombstone()),
                "a tombstone is the model's",
                tombstone,
                row);
        require(
                host.store.containsKey(StoreKey.prepared(group, key)) == (row.held() != null),
                "the store has what is prepared",
                row);
    }

    /** Checks a key that the last entry has changed from this item. */
    void checkExpiry(PlacementKey key, @Nullable Item before) {
        long seconds = PlainTable.secondsOf(table.row(key).item());
        if (table.expires() && seconds != 0 && seconds != PlainTable.secondsOf(before)) {
            require(
                    host.store.containsKey(StoreKey.expiry(group, seconds, key)),
                    "the store knows when an item expires",
                    table.row(key));
        }
    }

    /** The store also has the keys that splits have taken away, as they were then. */
    void checkLocalIndexes() {
        if (table.hasLocalIndexes()) {
            List<Item> items =
                    table.rows().values().stream()
                            .flatMap(row -> Stream.ofNullable(row.item()))
                            .toList();
            for (String index : LocalIndexTable.INDEXES) {
                assertThat(LocalIndexTable.stored(host.store, index))
                        .isEqualTo(LocalIndexTable.expected(items, index));
            }
            assertThat(LocalIndexTable.storedSizes(host.store))
                    .isEqualTo(LocalIndexTable.expectedSizes(items));
        }
    }
}
