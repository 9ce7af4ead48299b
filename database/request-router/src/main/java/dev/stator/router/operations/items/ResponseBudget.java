package dev.stator.router.operations.items;

import dev.stator.model.ItemSize;
import dev.stator.replication.GroupId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the answer of one BatchGetItem to 16 MB in all, and 1 MB from each partition (API
 * reference, BatchGetItem). Once an item has exceeded a limit, no later item is accepted under that
 * limit.
 */
final class ResponseBudget {
    static final long RESPONSE_BYTES_MAX = 16L << 20;

    /**
     * 1 MB and the item that exceeds it, as DynamoDB was measured: it returns three items of 400 KB
     * and one of 224 KB together (dynalite, test/batchGetItem.js).
     */
    static final long PARTITION_BYTES_MAX = (1L << 20) + ItemSize.MAX_ITEM_BYTES;

    private long takenBytes;

    /** The bytes taken from each partition. */
    private final Map<GroupId, Long> takenOfPartitions = new HashMap<>();

    /**
     * @param partition empty where it is not known: then only the whole answer counts
     */
    boolean isFull(Optional<GroupId> partition) {
        return takenBytes >= RESPONSE_BYTES_MAX || takenOf(partition) >= PARTITION_BYTES_MAX;
    }

    private long takenOf(Optional<GroupId> partition) {
        return partition.map(takenOfPartitions::get).orElse(0L);
    }

    /** Returns false where an item does not fit. */
    boolean take(Optional<GroupId> partition, int sizeBytes) {
        long ofPartition = takenOf(partition) + sizeBytes;
        if (ofPartition > PARTITION_BYTES_MAX) {
            partition.ifPresent(group -> takenOfPartitions.put(group, PARTITION_BYTES_MAX));
            return false;
        }
        if (takenBytes + sizeBytes > RESPONSE_BYTES_MAX) {
            takenBytes = RESPONSE_BYTES_MAX;
            return false;
        }
        partition.ifPresent(group -> takenOfPartitions.put(group, ofPartition));
        takenBytes += sizeBytes;
        return true;
    }
}
