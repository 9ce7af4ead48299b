package dev.stator.storagenode.partition;

/** How much room a node has that keeps its data in memory. */
public enum MemoryState {
    /** The node keeps its data on a disk instead. */
    UNUSED,

    FREE,

    /** The routers refuse what would add data, and the backfills of new indexes wait. */
    FULL,

    /** The global indexes also wait with the writes that were acknowledged before. */
    EXHAUSTED
}
