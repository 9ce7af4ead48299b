package dev.stator.storagenode.partition;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Arrays in slots, side by side in memory. A generational garbage collector looks at every stretch
 * of old memory in which a reference has changed; references that change often cost it least where
 * they are together, and not each in an object of its own.
 *
 * <p>Single owner.
 */
final class ArraySlots {
    private static final int INITIAL_SLOTS = 64;

    private byte[] @Nullable [] arrays = new byte[INITIAL_SLOTS][];
    private int[] free = new int[INITIAL_SLOTS];
    private int freeCount;

    /** Slots from here on have never been taken. */
    private int end;

    /** How many slots are taken. */
    int allocatedCount() {
        return end - freeCount;
    }

    /** A free slot, from now on taken and empty. */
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

    /** What a taken slot holds; null where it is empty. */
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
