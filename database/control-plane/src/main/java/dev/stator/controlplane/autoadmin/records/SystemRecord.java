package dev.stator.controlplane.autoadmin.records;

import java.util.function.Consumer;

/** A value that one item of the system group holds, as it was last read or written. */
final class SystemRecord<T> {
    private final RecordFormat<T> format;
    private final SystemPartition partition;
    private final ConditionalWriter writer;
    private T value;

    SystemRecord(RecordFormat<T> format, SystemPartition partition, ConditionalWriter writer) {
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
