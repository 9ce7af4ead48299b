package dev.stator.storagenode.partition;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.capacity.IndexEntry;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.capacity.IndexCosts;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.Command.CollectionChanges;
import dev.stator.protocol.format.Command.CollectionEffect;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreWrite;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the local secondary indexes of a partition. Their entries are stored beside the items.
 * An item, its entries and the size of its item collection change in one batch.
 *
 * <p>A replica applies a log entry without reading the store. The leader knows the old image, so it
 * logs the old keys, the affected indexes and the collection's new size. The indexes come from the
 * replica's descriptor, and never change.
 *
 * <p>Immutable.
 */
final class LocalIndexes {
    private final long tableId;
    private final Optional<TableSchema> schema;
    private final List<NamedIndex> indexes = new ArrayList<>();
    private final SequencedSet<String> keyNames = new LinkedHashSet<>();

    private record NamedIndex(String name, IndexEntries entries) {}

    LocalIndexes(ReplicaDescriptor partition) {
        tableId = partition.tableId();
        schema = partition.localSchema();
        if (schema.isPresent()) {
            for (SecondaryIndex.Local index : schema.get().localIndexes()) {
                IndexEntries entries = new IndexEntries(schema.get().key(), index);
                indexes.add(new NamedIndex(index.name(), entries));
                keyNames.addAll(entries.keyNames());
            }
        }
    }

    /**
     * Returns whether the table has a local index. Otherwise the sizes of item collections are not
     * tracked.
     */
    boolean exist() {
        return !indexes.isEmpty();
    }

    /** Returns whether an item must not be stored, because of its size or that of its entries. */
    boolean isTooLarge(Item item, int itemBytes) {
        return schema.isPresent()
                ? schema.get().isTooLarge(item, itemBytes)
                : itemBytes > ItemSize.MAX_ITEM_BYTES;
    }

    IndexCosts costs() {
        return schema.map(table -> IndexCosts.NONE.and(table.key(), table.localIndexes()))
                .orElse(IndexCosts.NONE);
    }

    /** Returns the key attributes of the table and of its local indexes. */
    SequencedSet<String> keyNames() {
        return keyNames;
    }

    /** Returns the prefix of an index's store keys; empty if there is no such index. */
    OptionalLong storePrefix(String index) {
        for (int ordinal = 0; ordinal < indexes.size(); ordinal++) {
            if (indexes.get(ordinal).name().equals(index)) {
                return OptionalLong.of(StoreKey.localIndex(tableId, ordinal));
            }
        }
        return OptionalLong.empty();
    }

    /** Returns the key of an item's entry in an index; empty if it has none. */
    Optional<PlacementKey> placementOf(String index, Item item) {
        for (NamedIndex local : indexes) {
            if (local.name().equals(index)) {
                return local.entries().placementOf(item);
            }
        }
        return Optional.empty();
    }

    /** Returns the store key of an entry's item. */
    byte[] storeKeyOf(Item entry) {
        return StoreKey.of(tableId, schema.orElseThrow().key().placementKey(entry));
    }

    /** Returns the store key of an item collection's size. */
    byte[] sizeKey(PlacementKey collection) {
        return StoreKey.of(StoreKey.collectionSizes(tableId), collection);
    }

    /**
     * Returns the effect of a change on the indexes and the item collection.
     *
     * @param before null if there was no item
     * @param after null if the item is deleted
     * @param collectionBytes the collection's size before the change
     */
    CollectionEffect effect(
            @Nullable StoredItem before, @Nullable StoredItem after, long collectionBytes) {
        long bytes = collectionBytes + sizeOf(after) - sizeOf(before);
        int touched = 0;
        for (int ordinal = 0; ordinal < indexes.size(); ordinal++) {
            IndexEntries index = indexes.get(ordinal).entries();
            Optional<IndexEntry> oldEntry = entryOf(index, before);
            Optional<IndexEntry> newEntry = entryOf(index, after);
            if (!oldEntry.equals(newEntry)) {
                touched |= 1 << ordinal;
                bytes += sizeOf(newEntry) - sizeOf(oldEntry);
            }
        }
        return new CollectionEffect(bytes, touched);
    }

    private static long sizeOf(@Nullable StoredItem item) {
        return item == null ? 0 : item.sizeBytes();
    }

    private static Optional<IndexEntry> entryOf(IndexEntries index, @Nullable StoredItem item) {
        return item == null ? Optional.empty() : index.of(item.item());
    }

    private static long sizeOf(Optional<IndexEntry> entry) {
        return entry.isPresent() ? entry.get().sizeBytes() : 0;
    }

    /** Returns the new sizes of the collections that a committed command changes. */
    List<StoreWrite> sizes(CollectionChanges command) {
        List<Change> changes = command.changes().changes();
        List<StoreWrite> writes = new ArrayList<>(changes.size());
        for (int i = 0; i < changes.size(); i++) {
            byte[] key = sizeKey(changes.get(i).key().collection());
            long bytes = command.effects().get(i).collectionBytes();
            writes.add(
                    bytes == 0
                            ? new StoreWrite.Delete(key)
                            : new StoreWrite.Put(key, SealedRow.ofSize(bytes)));
        }
        return writes;
    }

    /** Returns a committed command's writes to the indexes. */
    List<StoreWrite> entries(CollectionChanges command) {
        List<Change> changes = command.changes().changes();
        List<StoreWrite> writes = new ArrayList<>(changes.size() * indexes.size());
        for (int i = 0; i < changes.size(); i++) {
            Optional<Item> before = command.changes().before().get(i);
            CollectionEffect effect = command.effects().get(i);
            for (int ordinal = 0; ordinal < indexes.size(); ordinal++) {
                if ((effect.touchedIndexes() & 1 << ordinal) != 0) {
                    addEntry(ordinal, before, changes.get(i), writes);
                }
            }
        }
        return writes;
    }

    private void addEntry(int ordinal, Optional<Item> before, Change change, List<StoreWrite> to) {
        IndexEntries index = indexes.get(ordinal).entries();
        long prefix = StoreKey.localIndex(tableId, ordinal);
        Optional<PlacementKey> oldKey = before.flatMap(index::placementOf);
        Optional<IndexEntry> newEntry =
                change instanceof Change.Put put ? index.of(put.item().item()) : Optional.empty();
        if (oldKey.isPresent() && !oldKey.equals(newEntry.map(IndexEntry::key))) {
            to.add(new StoreWrite.Delete(StoreKey.of(prefix, oldKey.get())));
        }
        if (newEntry.isPresent() && change instanceof Change.Put put) {
            StoredItem stored =
                    StoredItem.of(
                            newEntry.get().projected(),
                            put.item().timestampMicros(),
                            newEntry.get().sizeBytes());
            to.add(new StoreWrite.Put(StoreKey.of(prefix, newEntry.get().key()), stored.bytes()));
        }
    }
}
