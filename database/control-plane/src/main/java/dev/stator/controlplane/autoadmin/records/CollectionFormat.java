package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import java.util.function.Function;

/**
 * The items of a {@link SystemCollection}.
 *
 * @param kind the partition key of all items
 * @param attribute holds the value's bytes
 */
record CollectionFormat<K, V>(
        String kind,
        String attribute,
        StoredFormat<V> bytes,
        Function<V, K> keyOf,
        Function<K, String> sortKeyOf) {
    KeyRange range() {
        return ItemCollection.of(new AttributeValue.S(kind)).all();
    }

    PlacementKey placementKey(K key) {
        return PlacementKey.of(
                new AttributeValue.S(kind), new AttributeValue.S(sortKeyOf.apply(key)));
    }

    /**
     * @param level the feature level in force
     */
    Item encode(V value, long recordVersion, int level, String writeId) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(SystemItems.PARTITION_KEY, new AttributeValue.S(kind));
        item.put(SystemItems.SORT_KEY, new AttributeValue.S(sortKeyOf.apply(keyOf.apply(value))));
        item.put(attribute, new AttributeValue.B(bytes.encode(value)));
        bytes.putVersion(item, level);
        item.put(SystemItems.RECORD_VERSION, SystemItems.number(recordVersion));
        item.put(SystemItems.WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    V decode(Item item) {
        return bytes.decode(item, item.get(attribute));
    }
}
