package dev.stator.tools.importexport;

import dev.stator.model.key.PlacementKey;

/**
 * Remembers the keys that a {@link BatchWriter} has written, to notice rows that replace earlier
 * ones. It keeps a hash of 62 bits for each, up to a limit of memory. Owned by one thread.
 */
final class SeenKeys {
    private static final int FIRST_SLOTS = 64;
    private static final long DELETE_BIT = 1;
    private static final long USED_BIT = 2;
    private static final long MIX = 0x9E3779B97F4A7C15L;

    private final long slotsMax;
    private long[] slots = new long[FIRST_SLOTS];
    private int size;

    /** What the previous row with the same key did. */
    enum Earlier {
        NONE,
        PUT,
        DELETE,
        /** The key is not among those that fit into the memory. */
        UNKNOWN
    }

    SeenKeys(long bytesMax) {
        slotsMax = bytesMax / Long.BYTES;
    }

    Earlier add(PlacementKey key, boolean isDelete) {
        long entry = (hash(key) & ~DELETE_BIT) | USED_BIT | (isDelete ? DELETE_BIT : 0);
        if (isFull() && 2L * slots.length <= slotsMax) {
            grow();
        }
        int at = find(entry);
        long earlier = slots[at];
        if (earlier == 0 && isFull()) {
            return Earlier.UNKNOWN;
        }
        slots[at] = entry;
        if (earlier == 0) {
            size++;
            return Earlier.NONE;
        }
        return (earlier & DELETE_BIT) == 0 ? Earlier.PUT : Earlier.DELETE;
    }

    private boolean isFull() {
        return size >= slots.length / 4 * 3;
    }

    /** Returns the slot of an entry's key, or the free one where it belongs. */
    private int find(long entry) {
        int mask = slots.length - 1;
        int at = (int) (entry >>> Integer.SIZE) & mask;
        while (slots[at] != 0 && (slots[at] | DELETE_BIT) != (entry | DELETE_BIT)) {
            at = (at + 1) & mask;
        }
        return at;
    }

    private void grow() {
        long[] old = slots;
        slots = new long[2 * old.length];
        for (long entry : old) {
            if (entry != 0) {
                slots[find(entry)] = entry;
            }
        }
    }

    private static long hash(PlacementKey key) {
        long hash = key.bytes().size();
        for (byte b : key.bytes().unsafeArray()) {
            hash = (hash + (b & 0xFF)) * MIX;
            hash ^= hash >>> 29;
        }
        return hash * MIX;
    }
}
