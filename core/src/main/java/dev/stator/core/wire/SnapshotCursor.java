package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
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
}
