package dev.stator.storageengine.changelog;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An immutable index of a file's blocks, ordered by group and then by LSN. A block holds entries of
 * one group, and takes {@value #BLOCK_BYTES} bytes of memory here.
 */
final class BlockIndex {
    static final int BLOCK_BYTES = 32;
    static final BlockIndex EMPTY = new BlockIndex(new long[0]);

    private static final int LONGS = BLOCK_BYTES / Long.BYTES;
    private static final int AFTER = 1;
    private static final int LAST = 2;
    private static final int EXTENT = 3;

    private final long[] blocks;

    private BlockIndex(long[] blocks) {
        this.blocks = blocks;
    }

    /**
     * A block of a file.
     *
     * @param afterLsn the LSN before its first entry; the block lacks no entry from there on
     * @param offset the position of its head
     * @param length its size, including the head
     */
    record Block(long group, long afterLsn, long lastLsn, long offset, int length) {}

    /** Collects the blocks of an index in their order. */
    static final class Builder {
        private long[] blocks = new long[8 * LONGS];
        private int used;

        void add(Block block) {
            if (used == blocks.length) {
                blocks = Arrays.copyOf(blocks, used * 2);
            }
            blocks[used] = block.group();
            blocks[used + AFTER] = block.afterLsn();
            blocks[used + LAST] = block.lastLsn();
            blocks[used + EXTENT] = block.offset() << Integer.SIZE | block.length();
            used += LONGS;
        }

        BlockIndex build() {
            return new BlockIndex(Arrays.copyOf(blocks, used));
        }
    }

    static BlockIndex decode(ByteBuffer source) {
        long[] blocks = new long[source.remaining() / Long.BYTES];
        source.asLongBuffer().get(blocks);
        return new BlockIndex(blocks);
    }

    void encode(ByteBuffer target) {
        LongBuffer longs = target.asLongBuffer();
        longs.put(blocks);
        target.position(target.position() + blocks.length * Long.BYTES);
    }

    int size() {
        return blocks.length / LONGS;
    }

    Block block(int number) {
        int at = number * LONGS;
        long extent = blocks[at + EXTENT];
        return new Block(
                blocks[at],
                blocks[at + AFTER],
                blocks[at + LAST],
                extent >>> Integer.SIZE,
                (int) extent);
    }

    long group(int number) {
        return blocks[number * LONGS];
    }

    /** Returns whether the next block is of another group. */
    boolean isLastOfGroup(int number) {
        return number + 1 == size() || group(number + 1) != group(number);
    }

    /** Returns the last LSN of each group. */
    SortedMap<Long, Long> lastLsns() {
        SortedMap<Long, Long> lsns = new TreeMap<>();
        for (int i = 0; i < size(); i++) {
            if (isLastOfGroup(i)) {
                lsns.put(group(i), block(i).lastLsn());
            }
        }
        return lsns;
    }

    /** Returns the number of the group's first block that reaches beyond an LSN, or -1. */
    int firstBeyond(long group, long lsn) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int byGroup = Long.compare(group(middle), group);
            if (byGroup < 0 || (byGroup == 0 && blocks[middle * LONGS + LAST] <= lsn)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < size() && group(low) == group ? low : -1;
    }

    boolean has(long group) {
        return firstBeyond(group, Long.MIN_VALUE) >= 0;
    }

    /** Returns whether any block has entries, and is not only a gap marker. */
    boolean hasEntries() {
        for (int i = 0; i < size(); i++) {
            if (block(i).length() > RecordFormat.HEAD_BYTES) {
                return true;
            }
        }
        return false;
    }

    /** Returns an index that also has the blocks of a later section of the same file. */
    BlockIndex plus(BlockIndex later) {
        long[] all = new long[blocks.length + later.blocks.length];
        int mine = 0;
        int theirs = 0;
        for (int at = 0; at < all.length; at += LONGS) {
            boolean takesMine =
                    theirs == later.blocks.length
                            || (mine < blocks.length && blocks[mine] <= later.blocks[theirs]);
            if (takesMine) {
                System.arraycopy(blocks, mine, all, at, LONGS);
                mine += LONGS;
            } else {
                System.arraycopy(later.blocks, theirs, all, at, LONGS);
                theirs += LONGS;
            }
        }
        return new BlockIndex(all);
    }
}
