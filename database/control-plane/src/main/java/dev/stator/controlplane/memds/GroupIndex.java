package dev.stator.controlplane.memds;

import dev.stator.model.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The key of the block that holds each group: a hash table with linear probing, which takes a
 * quarter of the memory of a {@code HashMap}.
 */
final class GroupIndex {
    private static final int SLOTS_MIN = 16;

    private long[] groups = new long[SLOTS_MIN];

    /** Null where the slot is free. */
    private @Nullable Bytes[] blocks = new Bytes[SLOTS_MIN];

    private int size;

    @Nullable Bytes get(long group) {
        return blocks[slotOf(group)];
    }

    void put(long group, Bytes block) {
        int slot = slotOf(group);
        size += blocks[slot] == null ? 1 : 0;
        groups[slot] = group;
        blocks[slot] = block;
        if (size > groups.length / 4 * 3) {
            resize(groups.length * 2);
        }
    }

    void remove(long group) {
        int slot = slotOf(group);
        if (blocks[slot] == null) {
            return;
        }
        blocks[slot] = null;
        size--;
        // Reinserts the following entries, which a collision may have pushed past this slot.
        for (int later = next(slot); blocks[later] != null; later = next(later)) {
            Bytes block = blocks[later];
            blocks[later] = null;
            place(groups[later], block);
        }
        if (groups.length > SLOTS_MIN && size < groups.length / 4) {
            resize(groups.length / 2);
        }
    }

    private void place(long group, @Nullable Bytes block) {
        int slot = slotOf(group);
        groups[slot] = group;
        blocks[slot] = block;
    }

    private void resize(int slots) {
        long[] oldGroups = groups;
        @Nullable Bytes[] oldBlocks = blocks;
        groups = new long[slots];
        blocks = new Bytes[slots];
        for (int i = 0; i < oldGroups.length; i++) {
            if (oldBlocks[i] != null) {
                place(oldGroups[i], oldBlocks[i]);
            }
        }
    }

    /** Returns the group's slot, or the free slot where it would be inserted. */
    private int slotOf(long group) {
        int slot = (int) (spread(group) >>> Integer.SIZE) & (groups.length - 1);
        while (blocks[slot] != null && groups[slot] != group) {
            slot = next(slot);
        }
        return slot;
    }

    private int next(int slot) {
        return (slot + 1) & (groups.length - 1);
    }

    /** The finalizer of SplitMix64: every bit of the result depends on every bit of the group. */
    static long spread(long group) {
        long mixed = (group ^ (group >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
