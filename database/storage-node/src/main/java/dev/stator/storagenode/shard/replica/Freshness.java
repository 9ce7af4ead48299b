package dev.stator.storagenode.shard.replica;

import dev.stator.replication.Ballot;

/**
 * Tracks when a replica last held everything that its group had committed. That time decides
 * whether it may answer eventually consistent reads.
 *
 * <p>Reaching the leader is not enough: a replica that was down for an hour reaches it long before
 * it has caught up. So a notice, in which the leader states its committed LSN, counts from its
 * arrival, but only once the replica has applied that LSN. The replica must also have applied the
 * first entry of the leader's ballot, because a new leader does not know the committed LSN before
 * that entry is committed. While no later commit is known, an unbroken exchange of messages counts
 * as a notice: the leader would have sent what is missing.
 *
 * <p>Times are nanoseconds of the node's clock.
 */
final class Freshness {
    private boolean known;
    private long freshNanos;

    private Ballot lastNotice = Ballot.NONE;
    private long announcedLsn;

    /**
     * Whether a notice waits to be applied. The oldest one is kept, so that one is reached even
     * under load.
     */
    private boolean awaits;

    private long awaitedLsn;
    private long awaitedSinceNanos;

    /**
     * The ballot of the last committed entry that this replica knows. The next field has the first
     * LSN known in that ballot.
     */
    private Ballot committedBallot = Ballot.NONE;

    private long committedBallotLsn;
    private long appliedLsn;

    /**
     * Takes a leader's notice of its committed LSN.
     *
     * @param isReachable whether the leader is currently reachable. If not, the notice may be old,
     *     from an earlier incarnation of either node, and is only a lower bound
     */
    void onCommitNotice(Ballot ballot, long committedLsn, boolean isReachable, long nowNanos) {
        announcedLsn = Math.max(announcedLsn, committedLsn);
        if (!isReachable) {
            return;
        }
        lastNotice = ballot;
        if (!awaits) {
            awaits = true;
            awaitedLsn = committedLsn;
            awaitedSinceNanos = nowNanos;
        }
        renewIfApplied();
    }

    /** Takes the next committed entry or, at a start, the last entry that the store has applied. */
    void committed(long lsn, Ballot ballot) {
        if (!ballot.equals(committedBallot)) {
            committedBallot = ballot;
            committedBallotLsn = lsn;
        }
    }

    void applied(long lsn) {
        appliedLsn = Math.max(appliedLsn, lsn);
        renewIfApplied();
    }

    private void renewIfApplied() {
        if (awaits && appliedLsn >= awaitedLsn && hasAppliedEntryOf(lastNotice)) {
            awaits = false;
            renew(awaitedSinceNanos);
        }
    }

    private boolean hasAppliedEntryOf(Ballot ballot) {
        return committedBallot.equals(ballot) && appliedLsn >= committedBallotLsn;
    }

    /** Records that the replica holds everything that is committed at this time. */
    void renew(long nowNanos) {
        if (!known || nowNanos - freshNanos > 0) {
            known = true;
            freshNanos = nowNanos;
        }
    }

    /**
     * Returns whether this leader has sent a notice, and the replica has applied all that was
     * announced.
     */
    boolean hasAllOf(Ballot leader) {
        return !leader.equals(Ballot.NONE)
                && leader.equals(lastNotice)
                && appliedLsn >= announcedLsn
                && hasAppliedEntryOf(leader);
    }

    boolean within(long nanos, long nowNanos) {
        return known && nowNanos - freshNanos < nanos;
    }
}
