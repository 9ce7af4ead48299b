package dev.stator.simulator;

/**
 * The size of a cluster that is larger than those which seeds draw.
 *
 * @param nodes in three zones; all store and route, and six are MemDS nodes
 * @param partitions of additional tables, besides those of the usual workload
 */
public record ClusterSize(int nodes, int partitions) {
    /** Each zone needs two nodes, so that one can take the replicas of a lost one. */
    public static final int NODES_MIN = 6;

    public static final int NODES_MAX = 100;
    public static final int PARTITIONS_MIN = 1;
    public static final int PARTITIONS_MAX = 20_000;

    private static final long HEAP_BYTES_MIN = 256L << 20;
    private static final long HEAP_BYTES_PER_PARTITION = 80_000;

    /** The metadata of one partition in one node's MemDS and auto-admin. */
    private static final long HEAP_BYTES_PER_PARTITION_AND_NODE = 1_000;

    public ClusterSize {
        if (nodes < NODES_MIN || nodes > NODES_MAX) {
            throw new IllegalArgumentException(
                    "--nodes must be from %d to %d, not %d."
                            .formatted(NODES_MIN, NODES_MAX, nodes));
        }
        if (partitions < PARTITIONS_MIN || partitions > PARTITIONS_MAX) {
            throw new IllegalArgumentException(
                    "--partitions must be from %d to %d, not %d."
                            .formatted(PARTITIONS_MIN, PARTITIONS_MAX, partitions));
        }
    }

    /** Returns an estimate of the heap that one history needs. */
    long heapBytes() {
        return HEAP_BYTES_MIN
                + partitions
                        * (HEAP_BYTES_PER_PARTITION + nodes * HEAP_BYTES_PER_PARTITION_AND_NODE);
    }
}
