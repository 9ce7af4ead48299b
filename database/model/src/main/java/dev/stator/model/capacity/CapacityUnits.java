package dev.stator.model.capacity;

import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/**
 * Converts sizes to capacity units. Units are multiples of one half, which a double holds and adds
 * exactly.
 *
 * <ul>
 *   <li>A read of one item, or of none, is charged by the item's size.
 *   <li>Query and Scan add up the sizes of all items they evaluated, before filter and projection,
 *       and are charged once for the sum in each partition that they read, empty ones included;
 *       BatchGetItem is charged for each item.
 *   <li>A write is charged by the larger of the item before and after it, a refused condition by
 *       the item it was checked on, a ConditionCheck of a transaction like a transactional write.
 *   <li>The retry of a completed transaction is charged as a transactional read of the larger
 *       image.
 * </ul>
 */
public final class CapacityUnits {
    public static final int READ_UNIT_BYTES = 4_096;
    public static final int WRITE_UNIT_BYTES = 1_024;

    /** The least that a write to a vector index, or a search of one, is reported to consume. */
    public static final int VECTOR_BYTES_MIN = 1_024;

    /**
     * Throttling counts this many searched bytes as one byte read. A partition's 3,000 read units
     * are then the 1 GB a second that DynamoDB allows.
     */
    public static final int SEARCHED_BYTES_PER_READ_BYTE = 40;

    private CapacityUnits() {}

    /** Returns the read units for items of this total size; at least those of one block. */
    public static double read(long sizeBytes, ReadKind kind) {
        return readBlocks(sizeBytes) * kind.unitsPerBlock();
    }

    /** Returns the number of 4 KB blocks for the bytes read in one partition; at least one. */
    public static long readBlocks(long sizeBytes) {
        return blocks(sizeBytes, READ_UNIT_BYTES);
    }

    /**
     * Returns the write units for an item with these sizes before and after. An absent item has
     * size zero.
     */
    public static double write(long beforeBytes, long afterBytes, WriteKind kind) {
        return blocks(Math.max(beforeBytes, afterBytes), WRITE_UNIT_BYTES) * kind.unitsPerBlock();
    }

    /**
     * Write units that a change costs in one index, the same in a transaction; empty where the
     * index does not change, and then no consumed capacity is reported for it.
     *
     * @param before the entry before the change, null if there was none
     * @param after the entry after the change, null if there is none
     */
    public static OptionalDouble indexWrite(
            @Nullable IndexEntry before, @Nullable IndexEntry after) {
        if (before == null) {
            return after == null ? OptionalDouble.empty() : OptionalDouble.of(units(after));
        }
        if (after == null) {
            return OptionalDouble.of(units(before));
        }
        if (!before.key().equals(after.key())) {
            return OptionalDouble.of(units(before) + units(after));
        }
        return before.projected().equals(after.projected())
                ? OptionalDouble.empty()
                : OptionalDouble.of(Math.max(units(before), units(after)));
    }

    /** Returns the VectorWriteRequestBytes of an entry that changes; see {@link #indexWrite}. */
    public static int vectorWriteBytes(@Nullable IndexEntry before, @Nullable IndexEntry after) {
        int removed = before == null ? 0 : Math.max(VECTOR_BYTES_MIN, before.sizeBytes());
        int added = after == null ? 0 : Math.max(VECTOR_BYTES_MIN, after.sizeBytes());
        boolean stays = before != null && after != null && before.key().equals(after.key());
        return stays ? Math.max(removed, added) : removed + added;
    }

    private static double units(IndexEntry entry) {
        return blocks(entry.sizeBytes(), WRITE_UNIT_BYTES);
    }

    private static long blocks(long sizeBytes, int blockBytes) {
        return Math.max(1, Math.ceilDiv(sizeBytes, blockBytes));
    }
}
