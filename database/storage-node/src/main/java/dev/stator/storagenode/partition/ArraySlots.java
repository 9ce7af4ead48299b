package dev.stator.storagenode.partition;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Keeps references to byte arrays side by side in one array. A generational garbage collector scans
 * each part of the old generation in which a reference has changed. So references that change often
 * cost less together than in separate objects.
 *
 * <p>Not thread-safe.
 */
final class ArraySlots {
    private static final int INITIAL_SLOTS = 64;

    private byte[] @Nullable [] arrays = new byte[INITIAL_SLOTS][];
    private int[] free = new int[INITIAL_SLOTS];
    private int freeCount;

    /** The slots from this index on have never been allocated. */
    private int end;

    int allocatedCount() {
        return end - freeCount;
    }

    /** Allocates an empty slot, and returns its index. */
    int allocate() {
        if (freeCount > 0) {
            return free[--freeCount];
        }
        if (end == arrays.length) {
            arrays = Arrays.copyOf(arrays, 2 * end);
            free = Arrays.copyOf(free, 2 * end);
        }
        return end++;
    }

    /** Returns the array in an allocated slot, or null if the slot is empty. */
    byte @Nullable [] get(int slot) {
        return arrays[slot];
    }

    void set(int slot, byte @Nullable [] array) {
        arrays[slot] = array;
    }

    /** Empties a slot and gives it back. */
    void free(int slot) {
        arrays[slot] = null;
        free[freeCount++] = slot;
    }
}
