package dev.stator.storagenode.partition;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import java.util.List;
import java.util.Optional;

/**
 * What a replica knows of its partition at the last committed entry, apart from the items. It turns
 * each entry into a batch for the store.
 *
 * <p>Every batch carries the encoded state, so a restart finds the state that belongs to the
 * store's position. An entry that cannot be applied leaves the state as it was.
 */
public final class CommittedState {
    /** The descriptor with the range that the partition had before any split. */
    private final ReplicaDescriptor origin;

    private final LocalIndexes local;
    private ReplicaDescriptor descriptor;
    private PartitionState state;
    private byte[] encodedState;

    /** The last entry that {@link #apply} was called with. */
    private long lsn;

    /** The last of these entries that was not the scrub's. */
    private long changedLsn;

    /** The result of one committed entry. */
    record Transition(EntryEffects effects, StoreBatch batch, boolean changesState) {}

    CommittedState(
            ReplicaDescriptor origin, LocalIndexes local, long appliedLsn, PartitionState state) {
        this.origin = origin;
        this.local = local;
        this.descriptor = state.splits().narrow(origin);
        this.state = state;
        this.encodedState = state.encode();
        this.lsn = appliedLsn;
        this.changedLsn = appliedLsn;
    }

    /**
     * Advances to the next committed entry.
     *
     * @throws UnappliableEntryException if this replica cannot apply it; the state is unchanged
     */
    Transition apply(LogEntry entry) {
        EntryEffects effects;
        PartitionState after;
        byte[] encoded;
        StoreBatch batch;
        try {
            checkOrder(entry);
            effects = EntryEffects.of(entry, descriptor, local, state.records());
            after = effects.stateAfter(state, entry);
            encoded = after.equals(state) ? encodedState : after.encode();
            batch = effects.toBatch(descriptor, entry, encoded);
        } catch (RuntimeException e) {
            throw new UnappliableEntryException(entry.lsn(), e);
        }
        lsn = entry.lsn();
        if (!effects.isOfScrub()) {
            changedLsn = lsn;
        }
        boolean changesState = !after.equals(state);
        if (changesState) {
            state = after;
            encodedState = encoded;
            if (effects.decidesSplit()) {
                descriptor = state.splits().narrow(origin);
            }
        }
        return new Transition(effects, batch, changesState);
    }

    private void checkOrder(LogEntry entry) {
        Invariants.check(entry.lsn() == lsn + 1, "entries out of order", entry.lsn(), lsn);
        Ballot ballotBefore = state.appliedBallot();
        Invariants.check(
                entry.ballot().compareTo(ballotBefore) >= 0,
                "ballots never fall along a log",
                entry,
                ballotBefore);
    }

    long lsn() {
        return lsn;
    }

    /** Returns the LSN of the last entry that was not the scrub's. */
    public long changedLsn() {
        return changedLsn;
    }

    /** Returns the range that the partition had before any split. */
    KeyRange originalRange() {
        return origin.range();
    }

    ReplicaDescriptor descriptor() {
        return descriptor;
    }

    StoreRange itemKeys() {
        return StoreKey.itemsOf(descriptor.tableId(), descriptor.range());
    }

    PartitionState state() {
        return state;
    }

    public SplitHistory splits() {
        return state.splits();
    }

    public ScrubState scrub() {
        return state.scrub();
    }

    /** Returns which change records the partition keeps, and where. */
    public PartitionState.ChangeRecords records() {
        return state.records();
    }

    /**
     * Returns the last committed entry without its content, which shows the change log how far it
     * is complete. It is empty if the partition cannot have a stream.
     */
    public Optional<LogEntry> endOfChanges() {
        return lsn > 0 && state.records().ownRows()
                ? Optional.of(
                        new LogEntry(
                                lsn,
                                state.appliedBallot(),
                                LogEntry.Kind.BALLOT_START,
                                new byte[0]))
                : Optional.empty();
    }

    /** Returns the batch that replaces a range by these rows, at the last committed entry. */
    public StoreBatch replacing(StoreRange range, List<StoreWrite> rows) {
        return new StoreBatch(
                origin.group().value(), lsn, encodedState, rows, List.of(new RangeDelete(range)));
    }
}
