package dev.stator.controlplane.autoadmin.records;

import dev.stator.protocol.items.PartitionRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records of one kind, each in an item of the system group. They are read when they are first
 * needed, and again after a write that was not committed. A subclass adds the rules of its kind.
 *
 * <p>Only the current task of the {@link ChangeQueue} reads or writes the items.
 */
public abstract class SystemCollection<K extends Comparable<K>, V> {
    private static final PartitionRequest.PageBounds PAGE =
            new PartitionRequest.PageBounds(1_000, 1 << 20);

    private record StoredValue<V>(V value, long version, int sizeBytes) {}

    private final CollectionFormat<K, V> format;
    private final SystemPartition partition;
    private final ConditionalWriter writer;
    private final IntSupplier level;
    private final NavigableMap<K, StoredValue<V>> stored = new TreeMap<>();
    private final NavigableMap<K, V> values = new TreeMap<>();
    private @Nullable List<V> all;
    private @Nullable K removing;
    private long sizeBytes;
    private long changes;
    private boolean isLoaded;

    /**
     * @param level supplies the feature level in force
     */
    SystemCollection(
            CollectionFormat<K, V> format,
            SystemPartition partition,
            ConditionalWriter writer,
            IntSupplier level) {
        this.format = format;
        this.partition = partition;
        this.writer = writer;
        this.level = level;
    }

    /** Checks the invariants of a record that takes the place of another one. */
    abstract void checkReplacement(V before, V after);

    /** Checks the invariants of a record that is removed. */
    abstract void checkRemoval(V value);

    /** Returns the record version with which a value is written; the current one is 0 for none. */
    long nextVersion(V value, long current) {
        return current + 1;
    }

    public final boolean isLoaded() {
        return isLoaded;
    }

    /** Reads the records, unless they are loaded. */
    public final void load(Runnable then) {
        if (isLoaded) {
            then.run();
            return;
        }
        List<StoredValue<V>> read = new ArrayList<>();
        partition.scan(
                format.range(),
                PAGE,
                item ->
                        read.add(
                                storedOf(
                                        format.decode(item),
                                        SystemItems.number(item, SystemItems.RECORD_VERSION))),
                () -> {
                    List.copyOf(stored.keySet()).forEach(this::forget);
                    read.forEach(this::keep);
                    changed();
                    isLoaded = true;
                    then.run();
                });
    }

    public final Optional<V> find(K key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Returns the records in the order of their keys, as they were last read or written. */
    public final List<V> all() {
        if (all == null) {
            all = List.copyOf(values.values());
        }
        return all;
    }

    /** Returns a view of the records. */
    public final NavigableMap<K, V> byKey() {
        return Collections.unmodifiableNavigableMap(values);
    }

    /** Returns a number that rises whenever the records may have changed. */
    public final long changes() {
        return changes;
    }

    /** Returns the size of all records in their encoding. */
    public final long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the size of some records in their encoding. */
    public final long sizeBytes(Predicate<V> counts) {
        return stored.values().stream()
                .filter(each -> counts.test(each.value()))
                .mapToLong(StoredValue::sizeBytes)
                .sum();
    }

    /** Returns whether the removal of the record is in flight. */
    public final boolean isRemoving(K key) {
        return key.equals(removing);
    }

    public final void put(V value, Consumer<Commit> then) {
        K key = format.keyOf().apply(value);
        find(key).ifPresent(before -> checkReplacement(before, value));
        long version = versionOf(key);
        StoredValue<V> next = storedOf(value, nextVersion(value, version));
        writer.put(
                        format.placementKey(key),
                        writeId -> format.encode(value, next.version(), level.getAsInt(), writeId),
                        SystemItems.hasVersion(version),
                        after(() -> keep(next), then))
                .send();
    }

    public final void remove(V value, Consumer<Commit> then) {
        checkRemoval(value);
        K key = format.keyOf().apply(value);
        removing = key;
        writer.delete(
                        format.placementKey(key),
                        SystemItems.hasVersion(versionOf(key)),
                        after(() -> forget(key), then))
                .send();
    }

    private long versionOf(K key) {
        StoredValue<V> known = stored.get(key);
        return known == null ? 0 : known.version();
    }

    private Consumer<Commit> after(Runnable change, Consumer<Commit> then) {
        return commit -> {
            removing = null;
            if (commit == Commit.DONE) {
                change.run();
                changed();
            } else {
                isLoaded = false;
            }
            then.accept(commit);
        };
    }

    private StoredValue<V> storedOf(V value, long version) {
        return new StoredValue<>(value, version, format.bytes().encode(value).size());
    }

    private void keep(StoredValue<V> next) {
        K key = format.keyOf().apply(next.value());
        forget(key);
        stored.put(key, next);
        values.put(key, next.value());
        sizeBytes += next.sizeBytes();
    }

    private void forget(K key) {
        StoredValue<V> known = stored.remove(key);
        values.remove(key);
        sizeBytes -= known == null ? 0 : known.sizeBytes();
    }

    private void changed() {
        all = null;
        changes++;
    }
}
