package dev.stator.protocol.partitions;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.encoding.Fields;
import java.util.Optional;

/**
 * The progress of an index's partition in applying the changes of one partition of its table.
 *
 * <pre>
 * position := lsn(varint) key flags(1) [range]       flags: 1 backfilled, 2 a range follows
 * </pre>
 *
 * @param lsn the last applied change record
 * @param backfilledTo the key below which all items that predate the index, or its repair, have
 *     their entries
 * @param backfilled whether the backfill is complete
 * @param cleanupRange present during a repair: the index keys that may still have entries without
 *     an item
 */
public record FeedPosition(
        long lsn, PlacementKey backfilledTo, boolean backfilled, Optional<KeyRange> cleanupRange) {
    /** The position before the first change. */
    public static final FeedPosition START = new FeedPosition(0, PlacementKey.FIRST, false);

    private static final int BACKFILLED = 1;
    private static final int IN_REPAIR = 2;

    /** Creates a position outside a repair. */
    public FeedPosition(long lsn, PlacementKey backfilledTo, boolean backfilled) {
        this(lsn, backfilledTo, backfilled, Optional.empty());
    }

    /** Returns the position at which a repair begins. It skips the change records up to the LSN. */
    public static FeedPosition ofRepair(long lsn, KeyRange partition) {
        return new FeedPosition(lsn, PlacementKey.FIRST, false, Optional.of(partition));
    }

    public boolean isInRepair() {
        return cleanupRange.isPresent();
    }

    public FeedPosition withLsn(long reached) {
        return new FeedPosition(reached, backfilledTo, backfilled, cleanupRange);
    }

    public FeedPosition withCleanupRange(Optional<KeyRange> rest) {
        return new FeedPosition(lsn, backfilledTo, backfilled, rest);
    }

    public void write(BinaryWriter writer) {
        writer.writeVarint(lsn);
        Fields.writeKey(writer, backfilledTo);
        writer.writeByte((backfilled ? BACKFILLED : 0) | (isInRepair() ? IN_REPAIR : 0));
        cleanupRange.ifPresent(range -> Fields.writeRange(writer, range));
    }

    public static FeedPosition read(BinaryReader reader) {
        long lsn = reader.readVarint();
        PlacementKey backfilledTo = Fields.readKey(reader);
        int flags = reader.readByte();
        if ((flags & ~(BACKFILLED | IN_REPAIR)) != 0) {
            throw new MalformedEncodingException("unknown flags of a position: " + flags);
        }
        Optional<KeyRange> cleanupRange =
                (flags & IN_REPAIR) == 0 ? Optional.empty() : Optional.of(Fields.readRange(reader));
        return new FeedPosition(lsn, backfilledTo, (flags & BACKFILLED) != 0, cleanupRange);
    }
}
