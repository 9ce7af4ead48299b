package dev.stator.storagenode.shard.scrub;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storagenode.shard.port.ArchiveCopy;
import java.util.Arrays;
import java.util.Optional;

/**
 * A partition as it was at the entry of one step.
 *
 * @param changedLsn its last entry that was not of the scrub
 * @param bytesMax the size of the rows that the step compares
 */
record ScrubStep(ReplicaDescriptor partition, long changedLsn, long lsn, int bytesMax) {

    /** Returns the partition's items from one store key to another, if there can be any. */
    Optional<KeyRange> items(Bytes from, Bytes to) {
        StoreRange all = StoreKey.itemsOf(partition.tableId(), partition.range());
        return all.notBelow(from.unsafeArray())
                .flatMap(rest -> rest.below(to.unsafeArray()))
                .map(some ->
                        new KeyRange(
                                StoreKey.placementKey(some.from()),
                                Arrays.equals(some.to(), all.to())
                                        ? partition.range().to()
                                        : StoreKey.placementKey(some.to())));
    }

    ArchiveCopy.Read read(KeyRange range, boolean isUrgent) {
        return new ArchiveCopy.Read(
                partition.group(),
                new TableId(partition.tableId()),
                range,
                changedLsn,
                lsn,
                isUrgent);
    }
}
