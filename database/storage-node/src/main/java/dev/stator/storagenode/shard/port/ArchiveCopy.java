package dev.stator.storagenode.shard.port;

import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import java.util.function.Consumer;

/** The archive as the scrub of a shard reads it, under the rules of {@link ShardPort}. */
public interface ArchiveCopy {
    /**
     * Asks for items as a partition had them at an entry of its log.
     *
     * @param unchangedSinceLsn the items were the same at every LSN from this one to {@code lsn}
     * @param isUrgent whether the nodes are to upload at once if the archive is behind
     */
    record Read(
            GroupId group,
            TableId table,
            KeyRange range,
            long unchangedSinceLsn,
            long lsn,
            boolean isUrgent) {}

    /** How a read has ended. */
    enum Outcome {
        /** The collector has got all items, or has stopped the reading. */
        READ,
        /** The table is not archived, or is a global index. */
        NOT_ARCHIVED,
        /** The archive has not reached the LSN yet, or does not know the partition yet. */
        BEHIND,
        /** The archive has lost its copy of the partition, and needs a full copy. */
        GAP,
        /** The archive's copy begins above the LSN. */
        SUPERSEDED,
        /** The object store does not answer. */
        UNAVAILABLE,
        /** An object is missing or altered. */
        DAMAGED
    }

    /**
     * Gives the items to the collector under their store keys, in order, on another thread.
     *
     * @param then is called once, as an event of the shard
     */
    void read(Read read, Collector collector, Consumer<Outcome> then);

    /**
     * Reports that the archive differs at this LSN from all replicas, so that it gets a new full
     * copy.
     */
    void reportMismatch(GroupId group, long lsn);
}
