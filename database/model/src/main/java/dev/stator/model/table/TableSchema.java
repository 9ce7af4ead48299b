package dev.stator.model.table;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.capacity.IndexEntry;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The key of a table, its indexes, and the types of all attributes that are keys of any of them, in
 * the order in which they were defined.
 */
public record TableSchema(
        KeySchema key,
        SequencedMap<String, ScalarType> attributeDefinitions,
        List<SecondaryIndex.Local> localIndexes,
        List<SecondaryIndex.Global> globalIndexes) {
    public TableSchema {
        attributeDefinitions =
                Collections.unmodifiableSequencedMap(new LinkedHashMap<>(attributeDefinitions));
        localIndexes = List.copyOf(localIndexes);
        globalIndexes = List.copyOf(globalIndexes);
    }

    /** A table without indexes. */
    public static TableSchema of(KeySchema key) {
        SequencedMap<String, ScalarType> definitions = new LinkedHashMap<>();
        definitions.put(key.partitionKey().name(), key.partitionKey().type());
        KeyAttribute sortKey = key.sortKey();
        if (sortKey != null) {
            definitions.put(sortKey.name(), sortKey.type());
        }
        return new TableSchema(key, definitions, List.of(), List.of());
    }

    /**
     * What a partition of the table must know to keep the entries of the local indexes: the schema
     * without the global ones. Empty for a table without local indexes.
     */
    public Optional<TableSchema> local() {
        return localIndexes.isEmpty()
                ? Optional.empty()
                : Optional.of(withGlobalIndexes(List.of()));
    }

    /**
     * Whether an item is larger than allowed: its entries in local indexes count with it (observed
     * on DynamoDB, October 2026).
     *
     * @param itemBytes the size of the item alone
     */
    public boolean isTooLarge(Item item, int itemBytes) {
        long bytes = itemBytes;
        boolean entriesMatter = bytes * (1 + localIndexes.size()) > ItemSize.MAX_ITEM_BYTES;
        if (entriesMatter && bytes <= ItemSize.MAX_ITEM_BYTES) {
            for (SecondaryIndex.Local index : localIndexes) {
                Optional<IndexEntry> entry = new IndexEntries(key, index).of(item);
                bytes += entry.isPresent() ? entry.get().sizeBytes() : 0;
            }
        }
        return bytes > ItemSize.MAX_ITEM_BYTES;
    }

    public TableSchema withGlobalIndexes(List<SecondaryIndex.Global> changed) {
        return new TableSchema(key, attributeDefinitions, localIndexes, changed);
    }

    /** Returns those of the global indexes that are vector indexes. */
    public List<SecondaryIndex.Global> vectorIndexes() {
        return globalIndexes.stream().filter(index -> index.vector().isPresent()).toList();
    }

    /** Returns the other global indexes, which the API lists as GlobalSecondaryIndexes. */
    public List<SecondaryIndex.Global> globalSecondaryIndexes() {
        return globalIndexes.stream().filter(index -> index.vector().isEmpty()).toList();
    }

    public Optional<SecondaryIndex> index(String name) {
        for (SecondaryIndex.Local index : localIndexes) {
            if (index.name().equals(name)) {
                return Optional.of(index);
            }
        }
        for (SecondaryIndex.Global index : globalIndexes) {
            if (index.name().equals(name)) {
                return Optional.of(index);
            }
        }
        return Optional.empty();
    }
}
