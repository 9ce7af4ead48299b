package dev.stator.storagenode.vector;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.store.StoreRange;
import java.util.List;

/** Keeps blocks for the replicas of a process, and may drop any at any time. It is thread-safe. */
public interface VectorCache {
    /**
     * Returns an owner's first blocks that lie wholly in a range, in order: enough for one page.
     */
    List<VectorBlock> find(Object owner, StoreRange range, PartitionRequest.PageBounds page);

    /** Returns the memory of the blocks that one page may build; zero if none would be kept. */
    long availableBytes();

    /** Keeps a block if it fits, in place of the owner's blocks that it overlaps. */
    void keep(Object owner, VectorBlock block);

    /** Drops the owner's blocks that overlap a range. */
    void drop(Object owner, StoreRange range);
}
