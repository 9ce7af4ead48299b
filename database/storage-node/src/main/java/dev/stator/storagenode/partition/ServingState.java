package dev.stator.storagenode.partition;

import dev.stator.protocol.items.PartitionResponse;
import dev.stator.replication.Invariants;
import org.jspecify.annotations.Nullable;

/**
 * Whether this replica may evaluate writes and answer consistent reads at this moment: it leads,
 * the first entry of its ballot is applied here, and it holds a lease. All but single reads also
 * need the {@link LeadershipRows}.
 */
final class ServingState {
    private final PartitionHost host;
    private boolean leading;
    private boolean hasLoadedRows;
    private long ballotStartLsn;
    private long appliedLsn;

    ServingState(PartitionHost host, long appliedLsn) {
        this.host = host;
        this.appliedLsn = appliedLsn;
    }

    /** Null where this replica may serve; else why not. */
    @Nullable PartitionResponse refusal() {
        if (!leading) {
            return new PartitionResponse.NotLeader(host.leader());
        }
        return appliedLsn >= ballotStartLsn && host.holdsLease() ? null : Refusals.NO_LEASE;
    }

    /** The same for what needs the rows of a leadership. */
    @Nullable PartitionResponse refusalUntilLoaded() {
        PartitionResponse refusal = refusal();
        return refusal != null || hasLoadedRows ? refusal : Refusals.NO_LEASE;
    }

    /** Whether this replica may serve everything. */
    boolean servesAll() {
        return refusalUntilLoaded() == null;
    }

    void rowsLoaded() {
        hasLoadedRows = true;
    }

    /** Whether it leads and has read what it must know for that. */
    boolean hasLoadedRows() {
        return hasLoadedRows;
    }

    void start(long ballotStart) {
        Invariants.check(!leading, "leads already", ballotStartLsn, ballotStart);
        leading = true;
        ballotStartLsn = ballotStart;
    }

    void stop() {
        hasLoadedRows = false;
        leading = false;
    }

    void applied(long lsn) {
        appliedLsn = lsn;
    }

    /** Whether it leads and has applied all that earlier leaders committed. */
    boolean ready() {
        return leading && appliedLsn >= ballotStartLsn;
    }

    boolean leading() {
        return leading;
    }

    long ballotStartLsn() {
        return ballotStartLsn;
    }

    long appliedLsn() {
        return appliedLsn;
    }
}
