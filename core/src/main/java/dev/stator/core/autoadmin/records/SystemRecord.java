package dev.stator.core.autoadmin.records;

import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** A value that one item of the system group holds, as it was last read or written. */
final class SystemRecord<T> {
    /**
     * How a value is stored.
     *
     * @param initial the value while there is no item
     * @param encode encodes a value with a write id
     * @param unchanged returns the condition that the item still holds the given value
     */
    record Format<T>(
            PlacementKey key,
            T initial,
            Function<Item, T> decode,
            BiFunction<T, String, Item> encode,
            Function<T, Condition> unchanged) {}

    private final Format<T> format;
    private final SystemPartition partition;
    private final ConditionalWriter writer;
    private T value;

    SystemRecord(Format<T> format, SystemPartition partition, ConditionalWriter writer) {
        this.format = format;
        this.partition = partition;
        this.writer = writer;
        this.value = format.initial();
    }

    T value() {
        return value;
    }

    void load(Runnable then) {
        partition.get(
                format.key(),
                item -> {
                    value = item.map(format.decode()).orElse(format.initial());
                    then.run();
                });
    }

    void replace(T before, T after, Consumer<Commit> then) {
        writer.put(
                        format.key(),
                        writeId -> format.encode().apply(after, writeId),
                        format.unchanged().apply(before),
                        commit -> {
                            if (commit == Commit.DONE) {
                                value = after;
                            }
                            then.accept(commit);
                        })
                .send();
    }
}
