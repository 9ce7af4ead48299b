package dev.stator.core.node;

import dev.stator.core.format.PartitionState;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.wire.SnapshotCursor;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.GroupId;
import dev.stator.replication.RecoveredReplica;
import java.util.List;

/**
 * How far a store has applied a group's log.
 *
 * @param state as written with the batch that got there
 * @param loggedLsn the last LSN that the node's change log has of the group, or 0. Entries behind
 *     it and up to {@code appliedLsn} are to be {@linkplain ShardPort#keepInLog given again}
 */
@SuppressWarnings("ArrayRecordComponent") // Read once at the start, never compared.
public record StorePosition(long appliedLsn, byte[] state, long loggedLsn) {
    public static final StorePosition NONE = new StorePosition(0, new byte[0]);

    /** Of a replica whose content is void until a snapshot is whole. */
    static final StorePosition VOID = new StorePosition(0, new byte[] {(byte) 0xFF});

    /** Where the change log has nothing. */
    public StorePosition(long appliedLsn, byte[] state) {
        this(appliedLsn, state, 0);
    }

    /** Whether the store has changes for a stream that the replica's log has lost. */
    boolean isAheadOf(RecoveredReplica log) {
        if (appliedLsn == 0 || isVoid()) {
            return false;
        }
        try {
            PartitionState known = PartitionState.decode(state);
            return known.records().ownRows() && !log.reaches(appliedLsn, known.appliedBallot());
        } catch (MalformedEncodingException e) {
            return false; // The replica finds out, and gets a snapshot.
        }
    }

    /**
     * Void, with a part of a snapshot. Where the cursor's key is too long to be kept, a start finds
     * nothing to go on from.
     */
    static StorePosition voidAt(SnapshotCursor cursor) {
        BinaryWriter writer = new BinaryWriter();
        writer.writeRaw(VOID.state);
        cursor.write(writer);
        return cursor.isStart() || writer.size() > StoreBatch.STATE_BYTES_MAX
                ? VOID
                : new StorePosition(0, writer.toByteArray());
    }

    /** How much of a snapshot the store has. */
    SnapshotCursor cursor() {
        return isVoid() && state.length > VOID.state.length
                ? SnapshotCursor.read(new BinaryReader(state, VOID.state.length, state.length))
                : SnapshotCursor.START;
    }

    /** Says so in the store. */
    static StoreBatch voiding(GroupId group) {
        return new StoreBatch(group.value(), VOID.appliedLsn, VOID.state, List.of(), List.of());
    }

    /** Whether the store lacks the replica's content, so that it needs a snapshot. */
    public boolean isVoid() {
        return state.length > 0 && state[0] == VOID.state[0];
    }
}
