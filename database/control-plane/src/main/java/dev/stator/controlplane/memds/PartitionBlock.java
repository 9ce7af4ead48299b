package dev.stator.controlplane.memds;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import java.util.Arrays;
import java.util.List;

/**
 * An immutable leaf of the {@link PartitionTree}: adjacent partitions of one table or index,
 * encoded in a few arrays.
 */
final class PartitionBlock {
    /** The table or index. It is in the key of the block too, but that lies elsewhere in memory. */
    private final long owner;

    /** The first eight bytes of each first key, which decide nearly every search. */
    private final long[] heads;

    /** Where each partition begins in the bytes, and where the last one ends. */
    private final int[] offsets;

    private final byte[] bytes;

    /** The sum of the hashes of the partitions, so that a change hashes one partition only. */
    private final long hash;

    private PartitionBlock(long owner, long[] heads, int[] offsets, byte[] bytes, long hash) {
        this.owner = owner;
        this.heads = heads;
        this.offsets = offsets;
        this.bytes = bytes;
        this.hash = hash;
    }

    static PartitionBlock empty(TableId owner) {
        return new PartitionBlock(owner.value(), new long[0], new int[1], new byte[0], 0);
    }

    boolean isOf(TableId table) {
        return owner == table.value();
    }

    int size() {
        return heads.length;
    }

    /** Returns the bytes that represent the block in the tree's digest. */
    Bytes content() {
        BinaryWriter writer = new BinaryWriter(Long.BYTES);
        writer.writeFixed64(hash);
        return writer.toBytes();
    }

    /** Returns the encoded partition at a position, for {@link PartitionCodec} to read. */
    BinaryReader encoded(int position) {
        return new BinaryReader(bytes, offsets[position], offsets[position + 1]);
    }

    /** Returns how many partitions begin below the key, or also at it if {@code inclusive}. */
    int countBelow(PlacementKey key, boolean inclusive) {
        long head = key.hash();
        int low = 0;
        int high = heads.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int comparison = Long.compareUnsigned(heads[middle], head);
            if (comparison == 0) {
                comparison = PartitionCodec.compareFirstKey(encoded(middle), key);
            }
            if (comparison < 0 || (comparison == 0 && inclusive)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    long group(int position) {
        return PartitionCodec.group(encoded(position));
    }

    /** Returns the position of a group, which must be in this block. */
    int positionOf(long group) {
        int position = 0;
        while (group(position) != group) {
            position++;
        }
        return position;
    }

    /**
     * Returns a copy in which one partition replaces those between two positions. Equal positions
     * insert it.
     */
    PartitionBlock with(int from, int to, KnownPartition added, PartitionCodec codec) {
        byte[] encoded = codec.encode(added);
        PartitionBlock one =
                new PartitionBlock(
                        owner,
                        new long[] {added.partition().range().from().hash()},
                        new int[] {0, encoded.length},
                        encoded,
                        0);
        long changedHash = hash - hashOf(from, to, codec) + added.hash();
        return part(0, from, 0).followedBy(one).followedBy(part(to, size(), changedHash));
    }

    /** Returns two blocks: the partitions before a position, and those from it on. */
    List<PartitionBlock> splitAt(int position, PartitionCodec codec) {
        long later = hashOf(position, size(), codec);
        return List.of(part(0, position, hash - later), part(position, size(), later));
    }

    private long hashOf(int from, int to, PartitionCodec codec) {
        long sum = 0;
        for (int i = from; i < to; i++) {
            sum += codec.decode(encoded(i)).hash();
        }
        return sum;
    }

    private PartitionBlock part(int from, int to, long partHash) {
        int[] moved = new int[to - from + 1];
        Arrays.setAll(moved, i -> offsets[from + i] - offsets[from]);
        return new PartitionBlock(
                owner,
                Arrays.copyOfRange(heads, from, to),
                moved,
                Arrays.copyOfRange(bytes, offsets[from], offsets[to]),
                partHash);
    }

    private PartitionBlock followedBy(PartitionBlock next) {
        long[] allHeads = Arrays.copyOf(heads, size() + next.size());
        System.arraycopy(next.heads, 0, allHeads, size(), next.size());
        int[] allOffsets = Arrays.copyOf(offsets, allHeads.length + 1);
        for (int i = 1; i <= next.size(); i++) {
            allOffsets[size() + i] = bytes.length + next.offsets[i];
        }
        byte[] allBytes = Arrays.copyOf(bytes, bytes.length + next.bytes.length);
        System.arraycopy(next.bytes, 0, allBytes, bytes.length, next.bytes.length);
        return new PartitionBlock(owner, allHeads, allOffsets, allBytes, hash + next.hash);
    }
}
