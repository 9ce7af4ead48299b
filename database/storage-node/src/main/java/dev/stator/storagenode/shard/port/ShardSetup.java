package dev.stator.storagenode.shard.port;

import dev.stator.replication.Limits;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import java.util.List;

/**
 * The settings of one shard.
 *
 * @param nodes all nodes of the cluster at the start, this one included
 * @param index the number of this shard on its node
 * @param incarnation the node's incarnation, which is above every earlier one
 * @param limits the bounds on what the shard's groups send and keep
 * @param itemCacheBytes the size of the shard's item cache
 * @param collectionBytesMax see {@link #COLLECTION_BYTES_MAX}
 */
public record ShardSetup(
        NodeId self,
        List<NodeId> nodes,
        int index,
        long incarnation,
        Timing timing,
        Limits limits,
        long itemCacheBytes,
        long collectionBytesMax) {
    /**
     * The largest item collection of a table with local secondary indexes: 10 GB of items and index
     * entries together (API reference, quotas).
     */
    public static final long COLLECTION_BYTES_MAX = 10L << 30;
}
