package dev.stator.storagenode.partition;

import dev.stator.protocol.items.PartitionResponse;
import dev.stator.replication.Invariants;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this replica may evaluate writes and answer consistent reads now: it leads, the
 * first entry of its ballot is applied here, and it holds a lease. All but single reads also need
 * the {@link LeadershipRows}.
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

    /** Returns the reason why this replica may not serve, or null if it may. */
    @Nullable PartitionResponse refusal() {
        if (!leading) {
            return new PartitionResponse.NotLeader(host.leader());
        }
        return appliedLsn >= ballotStartLsn && host.holdsLease() ? null : Refusals.NO_LEASE;
    }

    /** Returns the {@link #refusal} of a request that also needs the {@link LeadershipRows}. */
    @Nullable PartitionResponse refusalUntilLoaded() {
        PartitionResponse refusal = refusal();
        return refusal != null || hasLoadedRows ? refusal : Refusals.NO_LEASE;
    }

    /** Returns whether this replica may serve everything. */
    boolean servesAll() {
        return refusalUntilLoaded() == null;
    }

    void rowsLoaded() {
        hasLoadedRows = true;
    }

    /** Returns whether this replica leads and has loaded the {@link LeadershipRows}. */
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

    /** Returns whether it leads and has applied all that earlier leaders committed. */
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
