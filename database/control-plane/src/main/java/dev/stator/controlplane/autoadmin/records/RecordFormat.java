package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * How a value is stored as one item of the system group.
 *
 * @param initial the value while there is no item
 * @param encode encodes a value with a write id
 * @param unchanged returns the condition that the item still holds the given value
 */
record RecordFormat<T>(
        PlacementKey key,
        T initial,
        Function<Item, T> decode,
        BiFunction<T, String, Item> encode,
        Function<T, Condition> unchanged) {}
