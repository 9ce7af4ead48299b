package dev.stator.replication;

import java.util.Comparator;
import java.util.List;

/**
 * When a member tries to become leader, while it hears none: the members take turns. The first one
 * begins, as placement wants it. The others follow in an order that half of the groups have the
 * other way round, so that those which one node led are spread over the nodes that are left.
 */
final class ElectionTimer {
    /** From there on an attempt that fails puts the next one off no further. */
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

    /** This one leads, or did last. */
    void setLastLeader(NodeId leader) {
        lastLeader = leader;
    }

    /** Somebody leads: what was planned is void. */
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

    /** At this member's turn, where nothing is planned yet. */
    void setIfUnset(List<Member> members, long nowNanos) {
        if (!isSet) {
            set(nowNanos + rank(members) * timing.staggerNanos());
        }
    }

    /** At this member's turn among the successors that a leader has named, or after all of them. */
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
     * An attempt has failed.
     *
     * @param promisedByQuorum the others wait for a lease after their promise; one that needs a
     *     snapshot before it can lead must not come back before they had their turn
     */
    void onLost(boolean promisedByQuorum, List<Member> members, long nowNanos) {
        failures = Math.min(failures + 1, FAILURES_MAX);
        long backoff = promisedByQuorum ? 2 * timing.leaseNanos() : timing.heartbeatNanos();
        set(nowNanos + backoff + (rank(members) + 1L) * failures * timing.staggerNanos());
    }

    /** Until the time of the plan; not above zero once it has come. */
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

    /** Without regard to who led; that of nobody is behind all. */
    private int turn(List<Member> members, NodeId node) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).node().equals(node)) {
                return i > 0 && isReversed ? members.size() - i : i;
            }
        }
        return members.size();
    }
}
