package dev.stator.protocol.items;

import dev.stator.model.Item;
import java.util.Optional;

/**
 * The stream record of one change of an item.
 *
 * @param lsn the LSN of its entry, which orders the changes of a partition
 * @param before the old image, or only its keys if the stream needs no more; empty if there was no
 *     item
 * @param after the new image; empty after a delete
 * @param timestampMicros the time of the change, since 1970
 * @param expired whether time to live deleted the item
 * @param write replaces both images in a read {@linkplain PartitionRequest.ReadChanges#ofWrites of
 *     writes}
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
