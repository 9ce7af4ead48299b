package dev.stator.protocol.items;

import dev.stator.model.Item;
import java.util.Optional;

/**
 * What a stream tells of one change of one item.
 *
 * @param lsn of the entry that made the change; it orders the changes of a partition
 * @param before the item as it was, or its keys where the stream needs no more; absent where there
 *     was none
 * @param after the item as it is then; absent where there is none any more
 * @param timestampMicros of the change, in microseconds since 1970
 * @param expired whether the service deleted the item since its time to live had passed
 * @param write in place of both images, for a read {@linkplain
 *     PartitionRequest.ReadChanges#ofWrites of writes}
 */
public record ItemChange(
        long lsn,
        Optional<Item> before,
        Optional<Item> after,
        long timestampMicros,
        boolean expired,
        Optional<VersionedItem> write) {
    public ItemChange(
            long lsn,
            Optional<Item> before,
            Optional<Item> after,
            long timestampMicros,
            boolean expired) {
        this(lsn, before, after, timestampMicros, expired, Optional.empty());
    }

    public static ItemChange ofWrite(long lsn, long timestampMicros, VersionedItem write) {
        return new ItemChange(
                lsn,
                Optional.empty(),
                Optional.empty(),
                timestampMicros,
                false,
                Optional.of(write));
    }
}
