package dev.stator.storageengine.wal;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tracks the oldest segment that each group needs: that of its newest reset record, or of its first
 * record.
 */
final class GroupSegments {
    private final Map<Long, Long> neededFrom = new HashMap<>();

    void record(long groupId, boolean reset, long segment) {
        if (reset) {
            neededFrom.put(groupId, segment);
        } else {
            neededFrom.putIfAbsent(groupId, segment);
        }
    }

    void forget(long groupId) {
        neededFrom.remove(groupId);
    }

    /**
     * Returns the first segment that some group needs, or the given one if none needs an older one.
     */
    long oldestNeeded(long newest) {
        long oldest = newest;
        for (long segment : neededFrom.values()) {
            oldest = Math.min(oldest, segment);
        }
        return oldest;
    }

    /** Returns the groups that need the given segment or an older one. */
    SortedSet<Long> needing(long segment) {
        SortedSet<Long> groups = new TreeSet<>();
        neededFrom.forEach((group, from) -> {
            if (from <= segment) {
                groups.add(group);
            }
        });
        return groups;
    }
}
