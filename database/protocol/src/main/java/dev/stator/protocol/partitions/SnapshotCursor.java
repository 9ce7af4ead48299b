package dev.stator.protocol.partitions;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import java.util.Arrays;

/**
 * How far a snapshot has come: the receiver's rows below a store key are exactly those of the
 * partition at an LSN. That says nothing of who sent them, so any leader can go on from here.
 *
 * @param state of the partition at that LSN
 */
public record SnapshotCursor(byte[] key, long lsn, byte[] state) {
    /** Nothing has come. */
    public static final SnapshotCursor START = new SnapshotCursor(new byte[0], 0, new byte[0]);

    /** Nothing has come, and the receiver has all items of an earlier LSN. */
    public static SnapshotCursor startOver(long heldLsn) {
        return new SnapshotCursor(START.key, heldLsn, START.state);
    }

    /** Whether the receiver gives items up for the snapshot. */
    public boolean replacesItems() {
        return isStart() && lsn > 0;
    }

    public boolean isStart() {
        return key.length == 0;
    }

    public void write(BinaryWriter writer) {
        writer.writeBytes(key);
        writer.writeVarint(lsn);
        writer.writeBytes(state);
    }

    public static SnapshotCursor read(BinaryReader reader) {
        return new SnapshotCursor(
                reader.readByteArray(), reader.readVarint(), reader.readByteArray());
    }

    /** The state follows from the LSN. */
    @Override
    public boolean equals(Object other) {
        return other instanceof SnapshotCursor that
                && lsn == that.lsn
                && Arrays.equals(key, that.key);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(lsn) + Arrays.hashCode(key);
    }

    /**
     * The position of a store that has a snapshot up to here. Where the key is too long to be kept,
     * a start finds nothing to go on from.
     */
    public StorePosition asPosition() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeRaw(StorePosition.NO_STORE.state());
        write(writer);
        return isStart() || writer.size() > StoreBatch.STATE_BYTES_MAX
                ? StorePosition.NO_STORE
                : new StorePosition(0, writer.toByteArray());
    }

    /** How much of a snapshot a store has. */
    public static SnapshotCursor at(StorePosition position) {
        byte[] state = position.state();
        int from = StorePosition.NO_STORE.state().length;
        return position.isNoStore() && state.length > from
                ? read(new BinaryReader(state, from, state.length))
                : START;
    }
}
