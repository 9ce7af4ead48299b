package dev.stator.storagenode.partition;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storagenode.vector.VectorBlock;
import dev.stator.storagenode.vector.VectorCache;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** A vector cache for one replica, without a bound. */
final class ListedVectors implements VectorCache {
    final List<VectorBlock> blocks = new ArrayList<>();
    long availableBytes = 1 << 20;
    boolean keepsEntries;

    @Override
    public List<VectorBlock> find(
            Object owner, StoreRange range, PartitionRequest.PageBounds page) {
        return blocks.stream()
                .filter(block -> range.contains(block.range()))
                .sorted(
                        Comparator.comparing(
                                block -> block.range().from(), Arrays::compareUnsigned))
                .toList();
    }

    @Override
    public long availableBytes() {
        return availableBytes;
    }

    @Override
    public void keep(Object owner, VectorBlock block) {
        drop(owner, block.range());
        blocks.add(block);
        if (!keepsEntries) {
            block.dropStored();
        }
    }

    @Override
    public void drop(Object owner, StoreRange range) {
        blocks.removeIf(block -> block.range().intersects(range));
    }
}
