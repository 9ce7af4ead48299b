package dev.stator.tools.poweroff;

import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the table with its copies: replicas, the global index, and what the stream adds up to.
 */
final class CopyChecker {
    private CopyChecker() {}

    /**
     * Returns the first difference between the table and its index, which has the items with a
     * token.
     */
    static Optional<String> differenceOfIndex(Map<ItemKey, Item> table, Collection<Item> index) {
        Map<ItemKey, Item> indexed = new TreeMap<>(table);
        indexed.values().removeIf(item -> item.get(WorkloadItems.VALUE) == null);
        return difference(indexed, index);
    }

    /** Returns the first difference. It may only mean that the copy lags. */
    static Optional<String> difference(Map<ItemKey, Item> table, Collection<Item> copy) {
        Map<ItemKey, Item> missing = new TreeMap<>(table);
        for (Item item : copy) {
            ItemKey key = WorkloadItems.key(PowerOffTable.NAME, item);
            Item expected = missing.remove(key);
            if (expected == null && table.containsKey(key)) {
                return Optional.of(key + " is here twice");
            }
            if (!item.equals(expected)) {
                return Optional.of(describe(key, expected, item));
            }
        }
        return missing.entrySet().stream()
                .map(item -> describe(item.getKey(), item.getValue(), null))
                .findFirst();
    }

    private static String describe(ItemKey key, @Nullable Item expected, @Nullable Item found) {
        return "%s is %s at the leader, %s here"
                .formatted(key, PowerOffTable.describe(expected), PowerOffTable.describe(found));
    }
}
