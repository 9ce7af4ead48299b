package dev.stator.router.metering;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the keys with the highest counts in bounded memory. It is the summary of Misra and Gries
 * (1982) with weights, which can be merged (Agarwal et al., "Mergeable summaries", 2012).
 *
 * <p>A kept key has a true count between its {@code count} and {@code count + error}. Any other key
 * has at most the {@code floor}. No error exceeds the floor, and the floor is at most the sum of
 * all weights divided by {@code KEYS + 1}, unless the sketch was trimmed to fewer keys.
 */
final class KeySketch<K> {
    /** At least so many keys are kept, and at most twice as many. */
    static final int KEYS = 64;

    /** The count of one key, with its error bound. */
    static final class Counter<K> {
        private final K key;
        private double count;
        private double error;

        private Counter(K key, double error) {
            this.key = key;
            this.error = error;
        }

        K key() {
            return key;
        }

        double count() {
            return count;
        }

        double error() {
            return error;
        }

        private double upperBound() {
            return count + error;
        }
    }

    private final Map<K, Counter<K>> entries = new LinkedHashMap<>();
    private double floor;

    KeySketch() {}

    /** Begins a copy of a sketch, whose keys are then {@linkplain #restore restored}. */
    KeySketch(double floor) {
        this.floor = floor;
    }

    void restore(K key, double count, double error) {
        Counter<K> entry = entries.computeIfAbsent(key, _ -> new Counter<>(key, 0));
        entry.count += count;
        entry.error += error;
    }

    void add(K key, double weight) {
        entry(key).count += weight;
        trimIfFull();
    }

    private Counter<K> entry(K key) {
        Counter<K> entry = entries.get(key);
        if (entry == null) {
            entry = new Counter<>(key, floor);
            entries.put(key, entry);
        }
        return entry;
    }

    /** Adds the counts of another sketch, which stays as it is. */
    void add(KeySketch<K> other) {
        for (Counter<K> own : entries.values()) {
            own.error += other.entries.containsKey(own.key) ? 0 : other.floor;
        }
        for (Counter<K> added : other.entries.values()) {
            Counter<K> own = entry(added.key);
            own.count += added.count;
            own.error += added.error;
        }
        floor += other.floor;
        trimIfFull();
    }

    private void trimIfFull() {
        if (entries.size() > 2 * KEYS) {
            trimTo(KEYS);
        }
    }

    /** Keeps the keys that may have the highest counts. */
    void trimTo(int keys) {
        List<Counter<K>> sorted = new ArrayList<>(entries.values());
        sorted.sort((one, other) -> Double.compare(other.upperBound(), one.upperBound()));
        for (int i = keys; i < sorted.size(); i++) {
            floor = Math.max(floor, sorted.get(i).upperBound());
            entries.remove(sorted.get(i).key);
        }
    }

    double floor() {
        return floor;
    }

    /** Returns the kept keys, the highest count first. */
    List<Counter<K>> entries() {
        List<Counter<K>> sorted = new ArrayList<>(entries.values());
        sorted.sort((one, other) -> Double.compare(other.count, one.count));
        return sorted;
    }
}
