package dev.stator.model.table;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.capacity.IndexEntry;
import dev.stator.model.key.KeyHash;
import dev.stator.model.key.PlacementKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The entries that an index of a table holds for its items. An item without a usable value for
 * every key attribute of the index has none. Entries are ordered by the key of the index and, where
 * that is equal, by the hash of what makes the item unique, as they are in DynamoDB: of the whole
 * key of the table, or of the sort key alone among the items of one partition key.
 *
 * <p>An entry of a vector index begins with the {@linkplain Vectors encoded} vector and the
 * attributes of the search schema, so that a search decodes nothing else.
 */
public final class IndexEntries {
    private final KeySchema tableKey;
    private final SecondaryIndex index;

    /** The attributes that entries hold; all that there are if the projection is ALL. */
    private final SequencedSet<String> projected = new LinkedHashSet<>();

    /** The attributes of the table's key that are not part of the index's key. */
    private final List<String> distinguishing;

    /** The attributes whose hash orders entries with equal keys. */
    private final List<String> hashed;

    /**
     * @param tableKey the primary key of the table
     */
    public IndexEntries(KeySchema tableKey, SecondaryIndex index) {
        this.tableKey = tableKey;
        this.index = index;
        distinguishing =
                tableKey.names().stream().filter(name -> !index.keySchema().isKey(name)).toList();
        hashed =
                switch (index) {
                    case SecondaryIndex.Global ignored -> tableKey.names();
                    case SecondaryIndex.Local ignored ->
                            tableKey.names().subList(1, tableKey.names().size());
                };
        projected.addAll(keyNames());
        projected.addAll(index.projection().nonKeyAttributes());
    }

    public boolean projectsAll() {
        return index.projection().type() == ProjectionType.ALL;
    }

    public boolean projects(String attribute) {
        return projectsAll() || projected.contains(attribute);
    }

    /** The attributes of a key into the index: those of the table and of the index. */
    public List<String> keyNames() {
        SequencedSet<String> names = new LinkedHashSet<>(tableKey.names());
        for (KeyAttribute attribute : index.keySchema().attributes()) {
            names.add(attribute.name());
        }
        return List.copyOf(names);
    }

    /** The entry of an item, or nothing if the item is not in the index. */
    public Optional<IndexEntry> of(Item item) {
        return placementOf(item)
                .flatMap(key -> project(item).map(entry -> new IndexEntry(key, entry)));
    }

    /**
     * Returns the position of an item's entry in the order of the index, or nothing if the item is
     * not in it. It follows from the {@link #keyNames} of the item alone, so it does not show
     * whether the item has a vector.
     */
    public Optional<PlacementKey> placementOf(Item item) {
        List<AttributeValue> partitionKey =
                values(item, index.keySchema().partitionKey(), KeySchema.MAX_PARTITION_KEY_BYTES);
        List<AttributeValue> following =
                values(item, index.keySchema().sortKey(), KeySchema.MAX_SORT_KEY_BYTES);
        if (partitionKey.size() < index.keySchema().partitionKey().size()
                || following.size() < index.keySchema().sortKey().size()) {
            return Optional.empty();
        }
        if (!distinguishing.isEmpty()) {
            following.add(new AttributeValue.B(KeyHash.of(values(item, hashed))));
            following.addAll(values(item, distinguishing));
        }
        return Optional.of(PlacementKey.of(partitionKey, following));
    }

    private static List<AttributeValue> values(Item item, List<String> names) {
        List<AttributeValue> values = new ArrayList<>(names.size());
        for (String name : names) {
            AttributeValue value = item.get(name);
            if (value != null) {
                values.add(value);
            }
        }
        return values;
    }

    /** The key attributes of an entry, as a last evaluated key has them. */
    public Item keyOf(Item item) {
        AttributesBuilder key = new AttributesBuilder();
        for (String name : keyNames()) {
            AttributeValue value = item.get(name);
            if (value != null) {
                key.put(name, value);
            }
        }
        return key.toItem();
    }

    private static List<AttributeValue> values(
            Item item, List<KeyAttribute> attributes, int maxBytes) {
        List<AttributeValue> values = new ArrayList<>();
        for (KeyAttribute attribute : attributes) {
            AttributeValue value = keyValue(item, attribute, maxBytes);
            if (value != null) {
                values.add(value);
            }
        }
        return values;
    }

    /** The value of a key attribute if it can be one; null if the item is not in the index. */
    private static @Nullable AttributeValue keyValue(
            Item item, KeyAttribute attribute, int maxBytes) {
        AttributeValue value = item.get(attribute.name());
        if (value == null || !attribute.type().matches(value)) {
            return null;
        }
        int bytes = ItemSize.of(value);
        return bytes > 0 && bytes <= maxBytes ? value : null;
    }

    private Optional<Item> project(Item item) {
        VectorSchema vector = index.vector().orElse(null);
        if (vector == null && projectsAll()) {
            return Optional.of(item);
        }
        AttributesBuilder kept = new AttributesBuilder();
        if (vector != null) {
            Bytes encoded = vector.vectorOf(item);
            if (encoded == null) {
                return Optional.empty();
            }
            kept.put(vector.attribute(), new AttributeValue.B(encoded));
            for (KeyAttribute attribute : vector.searchAttributes()) {
                Optional.ofNullable(item.get(attribute.name()))
                        .ifPresent(value -> kept.put(attribute.name(), value));
            }
        }
        item.attributes()
                .forEach((name, value) -> {
                    if (projects(name) && (vector == null || !name.equals(vector.attribute()))) {
                        kept.put(name, value);
                    }
                });
        return Optional.of(kept.toItem());
    }
}
