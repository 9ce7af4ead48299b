package dev.stator.server.faults;

import dev.stator.model.key.PlacementKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.zip.CRC32C;

/**
 * A number, mostly a count, for each of the most recently used keys. It keeps only hashes, so a key
 * may be large. Any thread may use it.
 */
final class RecentKeys {
    static final int KEYS_MAX = 50_000;

    private final SequencedMap<Long, Integer> counts = new LinkedHashMap<>();

    /** Returns the key of some values within a plan, or within one of its runs. */
    static long of(long id, Object... values) {
        long key = id;
        for (Object value : values) {
            key = FaultPlan.mix(key, hashOf(value));
        }
        return key;
    }

    /** The hash codes of neighboring keys of items are often equal. */
    private static long hashOf(Object value) {
        return switch (value) {
            case PlacementKey key -> {
                CRC32C checksum = new CRC32C();
                checksum.update(key.bytes().unsafeArray());
                yield checksum.getValue();
            }
            case List<?> values -> of(0, values.toArray());
            default -> value.hashCode();
        };
    }

    synchronized int count(long key) {
        return counts.getOrDefault(key, 0);
    }

    synchronized void increment(long key) {
        put(key, count(key) + 1);
    }

    /** Returns the number of a key. One that is not known gets the given number. */
    synchronized int first(long key, int number) {
        int first = counts.getOrDefault(key, number);
        put(key, first);
        return first;
    }

    private void put(long key, int number) {
        counts.putLast(key, number);
        if (counts.size() > KEYS_MAX) {
            counts.pollFirstEntry();
        }
    }

    synchronized void remove(long key) {
        counts.remove(key);
    }
}
