package dev.stator.replication;

import java.util.Comparator;
import java.util.List;

/**
 * Decides when a member without a leader starts an election. The members take turns, and the
 * preferred leader is first. Half of the groups reverse the order of the others, so a failed node's
 * leaderships spread over the remaining nodes.
 */
final class ElectionTimer {
    /** The backoff stops growing after this many lost elections. */
    private static final int FAILURES_MAX = 4;

    private final NodeId self;
    private final boolean isReversed;
    private final Timing timing;
    private long atNanos;
    private boolean isSet;
    private int failures;
    private Ballot transferredBallot = Ballot.NONE;
    private NodeId lastLeader = Ballot.NONE.owner();

    ElectionTimer(NodeId self, GroupId group, Timing timing) {
        this.self = self;
        this.isReversed = group.value() % 2 != 0;
        this.timing = timing;
    }

    void setLastLeader(NodeId leader) {
        lastLeader = leader;
    }

    /** Resets the backoff, because a leader is elected. */
    void onElected(NodeId leader) {
        failures = 0;
        lastLeader = leader;
    }

    void onTransfer(Ballot ballot) {
        transferredBallot = ballot;
    }

    /** Whether the leader of a ballot is known to have named successors. */
    boolean isTransferred(Ballot ballot) {
        return ballot.equals(transferredBallot) && !ballot.equals(Ballot.NONE);
    }

    void cancel() {
        isSet = false;
    }

    void set(long nanos) {
        atNanos = nanos;
        isSet = true;
    }

    /** Sets the timer to this member's turn, unless it is set. */
    void setIfUnset(List<Member> members, long nowNanos) {
        if (!isSet) {
            set(nowNanos + rank(members) * timing.staggerNanos());
        }
    }

    /** Sets the timer to this member's turn among the named successors, or after all of them. */
    void setAmong(List<NodeId> successors, long nowNanos) {
        int turn = successors.contains(self) ? successors.indexOf(self) : successors.size() + 1;
        set(nowNanos + turn * timing.staggerNanos());
    }

    /** The members' nodes in the order of their turns. */
    List<NodeId> inTurn(List<Member> members) {
        return members.stream()
                .map(Member::node)
                .sorted(Comparator.comparingInt(node -> turn(members, node)))
                .toList();
    }

    /**
     * Backs off after a lost election.
     *
     * @param promisedByQuorum if true, the other members wait for one lease after their promise.
     *     This one may need a snapshot before it can lead, so it must not retry before their turns
     */
    void onLost(boolean promisedByQuorum, List<Member> members, long nowNanos) {
        failures = Math.min(failures + 1, FAILURES_MAX);
        long backoff = promisedByQuorum ? 2 * timing.leaseNanos() : timing.heartbeatNanos();
        set(nowNanos + backoff + (rank(members) + 1L) * failures * timing.staggerNanos());
    }

    /** Returns the time until the election is due; zero or less once it is. */
    long leftNanos(long nowNanos) {
        return atNanos - nowNanos;
    }

    /** The turn of this member, zero for the first one. The last leader comes last. */
    private int rank(List<Member> members) {
        int own = turn(members, self);
        if (self.equals(lastLeader)) {
            return members.size() - 1;
        }
        return own > turn(members, lastLeader) ? own - 1 : own;
    }

    /** Returns a node's turn, regardless of the last leader. A non-member comes last. */
    private int turn(List<Member> members, NodeId node) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).node().equals(node)) {
                return i > 0 && isReversed ? members.size() - i : i;
            }
        }
        return members.size();
    }
}
