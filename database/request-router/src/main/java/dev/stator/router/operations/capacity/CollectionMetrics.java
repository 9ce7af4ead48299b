package dev.stator.router.operations.capacity;

import dev.stator.api.shapes.ItemCollectionMetrics;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.table.TableDescriptor;
import java.util.Map;
import java.util.Objects;

/**
 * Reports an item collection's size after a write to a table with local secondary indexes. The size
 * is a range of one gigabyte (API reference, ItemCollectionMetrics).
 */
public final class CollectionMetrics {
    private static final long GIGABYTE = 1L << 30;

    private CollectionMetrics() {}

    /**
     * @param key holds the partition key of the collection
     * @param collectionBytes its size
     */
    public static ItemCollectionMetrics of(TableDescriptor table, Item key, long collectionBytes) {
        String name = table.key().partitionKey().name();
        AttributeValue value = Objects.requireNonNull(key.get(name), name);
        double lower = Math.floorDiv(collectionBytes, GIGABYTE);
        return new ItemCollectionMetrics(Item.of(Map.of(name, value)), lower, lower + 1);
    }
}
