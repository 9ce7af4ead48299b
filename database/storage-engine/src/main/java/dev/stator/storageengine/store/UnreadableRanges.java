package dev.stator.storageengine.store;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key ranges whose rows a store has lost to damage. A row that is found in such a range is
 * valid, since it was written later. An absent row may have been lost, so such a get fails, and so
 * does a scan that reaches the range. A range delete makes the range readable again.
 */
record UnreadableRanges(StoreRanges keys) {
    static final UnreadableRanges NONE = new UnreadableRanges(StoreRanges.NONE);

    /** Beyond this number, the last two ranges are joined. */
    static final int RANGES_MAX = 4_096;

    /**
     * The key under which the ranges are stored among the positions. It is no group's key, so a
     * release that does not know it treats the whole store as damaged and sets it aside.
     */
    static final byte[] KEY = "holes".getBytes(StandardCharsets.US_ASCII);

    private static final int VERSION = 1;

    /** Reads the rows of a range as they are stored. */
    interface Rows {
        void scan(StoreRange range, ItemVisitor visitor) throws IOException;
    }

    UnreadableRanges with(StoreRange lost) {
        StoreRanges more = keys.with(lost);
        if (more.ranges().size() > RANGES_MAX) {
            List<StoreRange> ranges = more.ranges();
            more =
                    more.with(
                            new StoreRange(
                                    ranges.get(RANGES_MAX - 1).from(), ranges.getLast().to()));
        }
        return new UnreadableRanges(more);
    }

    /**
     * Returns the ranges that remain after the batches' range deletes; the same object if nothing
     * changes.
     */
    UnreadableRanges after(List<StoreBatch> batches) {
        StoreRanges left = withoutDeleted(keys, batches);
        return left.equals(keys) ? this : new UnreadableRanges(left);
    }

    static StoreRanges withoutDeleted(StoreRanges keys, List<StoreBatch> batches) {
        StoreRanges left = keys;
        for (int i = 0; i < batches.size() && !left.isEmpty(); i++) {
            for (RangeDelete delete : batches.get(i).rangeDeletes()) {
                left = left.without(delete.range());
            }
        }
        return left;
    }

    /** Returns a get's result, or fails if it has found no row in an unreadable range. */
    byte @Nullable [] checked(byte[] key, byte @Nullable [] found) throws CorruptStoreException {
        if (found == null && keys.contains(key)) {
            throw lost();
        }
        return found;
    }

    /**
     * Visits the rows up to the first unreadable range, and fails there if the visitor wants more.
     */
    void scan(StoreRange range, boolean forward, ItemVisitor visitor, Rows rows)
            throws IOException {
        if (!keys.intersects(range)) {
            rows.scan(range, visitor);
            return;
        }
        List<StoreRange> met = keys.within(range);
        boolean[] wantsMore = {true};
        rows.scan(
                forward
                        ? new StoreRange(range.from(), met.getFirst().from())
                        : new StoreRange(met.getLast().to(), range.to()),
                (key, value) -> {
                    wantsMore[0] = visitor.visit(key, value);
                    return wantsMore[0];
                });
        if (wantsMore[0]) {
            throw lost();
        }
    }

    private static CorruptStoreException lost() {
        return new CorruptStoreException("the store has lost the rows of these keys to damage");
    }

    /**
     * Encodes a version, the number of ranges and the two keys of each, checksummed as items are.
     */
    byte[] encode() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(VERSION);
        writer.writeVarint(keys.ranges().size());
        for (StoreRange range : keys.ranges()) {
            writer.writeBytes(range.from());
            writer.writeBytes(range.to());
        }
        return ChecksummedValue.encode(KEY, StoreValue.of(writer.toByteArray()));
    }

    static UnreadableRanges decode(byte[] stored) throws CorruptItemException {
        BinaryReader reader = new BinaryReader(ChecksummedValue.decode(KEY, stored));
        if (reader.readByte() != VERSION) {
            throw new CorruptItemException(KEY);
        }
        List<StoreRange> ranges = new ArrayList<>();
        for (long left = reader.readVarint(); left > 0; left--) {
            ranges.add(new StoreRange(reader.readByteArray(), reader.readByteArray()));
        }
        return new UnreadableRanges(StoreRanges.of(ranges));
    }
}
