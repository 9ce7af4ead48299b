package dev.stator.protocol.partitions;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.encoding.Fields;
import java.util.Optional;

/**
 * How far a partition of an index has got with one partition of its table.
 *
 * <pre>
 * position := lsn(varint) key flags(1) [range]       flags: 1 backfilled, 2 a range follows
 * </pre>
 *
 * @param lsn it holds what follows from all change records up to this one
 * @param backfilledTo it holds the entries of all items below this key which were there before the
 *     index, or before its repair
 * @param backfilled whether that is all of them
 * @param cleanupRange present during a repair: the keys of the index among which entries may be
 *     left that no item has any more
 */
public record FeedPosition(
        long lsn, PlacementKey backfilledTo, boolean backfilled, Optional<KeyRange> cleanupRange) {
    /** Nothing was taken yet. */
    public static final FeedPosition START = new FeedPosition(0, PlacementKey.FIRST, false);

    private static final int BACKFILLED = 1;
    private static final int IN_REPAIR = 2;

    /** One that needs no repair. */
    public FeedPosition(long lsn, PlacementKey backfilledTo, boolean backfilled) {
        this(lsn, backfilledTo, backfilled, Optional.empty());
    }

    /** Where the repair of a partition begins, which is told of no records up to an LSN. */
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
