package dev.stator.server.faults;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Counts for the most recently used keys. It keeps only hashes, so a key may be large. Any thread
 * may use it.
 */
final class RecentKeys {
    static final int KEYS_MAX = 50_000;

    private final SequencedMap<Long, Integer> counts = new LinkedHashMap<>();

    /** Returns the key of some values within a plan, or within one of its runs. */
    static long of(long id, Object... values) {
        long key = id;
        for (Object value : values) {
            key = FaultPlan.mix(key, value.hashCode());
        }
        return key;
    }

    synchronized int count(long key) {
        return counts.getOrDefault(key, 0);
    }

    synchronized void increment(long key) {
        counts.putLast(key, count(key) + 1);
        if (counts.size() > KEYS_MAX) {
            counts.pollFirstEntry();
        }
    }

    synchronized void remove(long key) {
        counts.remove(key);
    }
}
