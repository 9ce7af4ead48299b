package dev.stator.protocol.store;

import dev.stator.replication.GroupId;
import java.util.Arrays;
import java.util.List;

/**
 * How far a store has applied a group's log.
 *
 * @param state the state of the last applied batch, which must not be modified
 */
public record StorePosition(long appliedLsn, byte[] state) {
    public static final StorePosition NONE = new StorePosition(0, new byte[0]);

    /** The position of a replica that has no valid items until a snapshot is complete. */
    public static final StorePosition NO_STORE = new StorePosition(0, new byte[] {(byte) 0xFF});

    /** The batch that makes a group's position {@link #NO_STORE}. */
    public static StoreBatch markingNoStore(GroupId group) {
        return new StoreBatch(
                group.value(), NO_STORE.appliedLsn, NO_STORE.state, List.of(), List.of());
    }

    /** Whether the store lacks the replica's content, so that it needs a snapshot. */
    public boolean isNoStore() {
        return state.length > 0 && state[0] == NO_STORE.state[0];
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StorePosition that
                && appliedLsn == that.appliedLsn
                && Arrays.equals(state, that.state);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(appliedLsn) + Arrays.hashCode(state);
    }

    @Override
    public String toString() {
        return "StorePosition[appliedLsn=" + appliedLsn + ", state of " + state.length + " bytes]";
    }
}
