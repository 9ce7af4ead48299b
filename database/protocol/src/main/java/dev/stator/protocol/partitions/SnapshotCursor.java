package dev.stator.protocol.partitions;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import java.util.Arrays;

/**
 * The progress of a snapshot: the receiver's rows below a store key equal the partition's at an
 * LSN. This does not depend on the sender, so any leader can resume from here.
 *
 * @param state the partition's state at that LSN
 */
public record SnapshotCursor(byte[] key, long lsn, byte[] state) {
    /** The cursor before the first chunk. */
    public static final SnapshotCursor START = new SnapshotCursor(new byte[0], 0, new byte[0]);

    /** Returns the start cursor of a receiver that still has all items at an earlier LSN. */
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

    /** Ignores the state, which follows from the LSN. */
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
     * Returns the store position that records this cursor. If the key is too long to store, the
     * snapshot cannot resume after a restart.
     */
    public StorePosition asPosition() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeRaw(StorePosition.NO_STORE.state());
        write(writer);
        return isStart() || writer.size() > StoreBatch.STATE_BYTES_MAX
                ? StorePosition.NO_STORE
                : new StorePosition(0, writer.toByteArray());
    }

    /** Returns the cursor that a store position records. */
    public static SnapshotCursor at(StorePosition position) {
        byte[] state = position.state();
        int from = StorePosition.NO_STORE.state().length;
        return position.isNoStore() && state.length > from
                ? read(new BinaryReader(state, from, state.length))
                : START;
    }
}
