package dev.stator.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A leader's change of members, by joint consensus.
 *
 * <pre>
 * the new members catch up ──► joint configuration
 *        ──committed──► final configuration ──committed──► done
 * </pre>
 *
 * <p>A new member that has once lost its disk is admitted only when all voters have confirmed the
 * leader. So an unresponsive voter that is to lose its vote anyway loses it first.
 *
 * <p>Log replicas can form a majority, but cannot lead. So the leader proposes the joint
 * configuration only while one of the wanted storage members answers. It proposes and commits the
 * final one only when one of them could be elected after a crash.
 *
 * <p>A new leader completes a joint configuration that it finds in the log. It knows nothing else
 * about the change, so the request must be retried.
 */
final class MemberChange {
    private static final int VOTERS_MIN = 2;

    private List<Member> wanted;

    /** The removed members that have not yet confirmed that they have no replica. */
    private final Set<NodeId> removed = new TreeSet<>();

    MemberChange(Configuration present) {
        this.wanted = present.isJoint() ? present.successors() : present.members();
    }

    void want(List<Member> members) {
        wanted = List.copyOf(members);
    }

    boolean wants(NodeId node) {
        return wanted.stream().anyMatch(member -> member.node().equals(node));
    }

    boolean isDone(Configuration present) {
        return !present.isJoint() && present.members().equals(wanted);
    }

    /**
     * The payload of the joint configuration, once all new members have caught up and a storage
     * member answers; else null. The leader polls this.
     */
    byte @Nullable [] next(
            Configuration present, Map<NodeId, Progress> followers, long lastLsn, long nowNanos) {
        if (isDone(present) || needsAbsentMember(present, followers, nowNanos)) {
            return null;
        }
        boolean caughtUp = true;
        boolean storageAnswers = false;
        for (Member member : wanted) {
            Progress follower = followers.get(member.node());
            storageAnswers |=
                    member.role() == Member.Role.STORAGE && !isUnresponsive(follower, nowNanos);
            if (follower != null && isPromoted(member, present)) {
                caughtUp &= follower.catchesUpWith(lastLsn, member.role() == Member.Role.STORAGE);
                caughtUp &= follower.matchLsn >= present.lsn();
            }
        }
        return caughtUp && storageAnswers ? present.encodeJoint(wanted) : null;
    }

    /**
     * Returns whether a member that is to become absent keeps its vote for now. An absent member
     * cannot lead. If another storage member lacks its items or is unresponsive, the group might
     * then have no successor for its leader. That risk is taken only while the member is
     * unresponsive and the change can commit without it. Otherwise the change would commit just
     * when the member returns.
     */
    private boolean needsAbsentMember(
            Configuration present, Map<NodeId, Progress> followers, long nowNanos) {
        List<NodeId> accepting =
                present.all().stream()
                        .map(Member::node)
                        .filter(node -> takesEntries(followers.get(node), nowNanos))
                        .toList();
        boolean isNeeded = false;
        boolean lacksItems = false;
        for (Member member : wanted) {
            Progress follower = followers.get(member.node());
            if (!member.votes() && present.hasVoter(member.node())) {
                isNeeded |= accepting.contains(member.node()) || !present.isQuorum(accepting);
            }
            lacksItems |=
                    member.role() == Member.Role.STORAGE
                            && follower != null
                            && !(follower.hasStore() && follower.holdsLease(nowNanos));
        }
        return isNeeded && lacksItems;
    }

    /**
     * Returns whether a storage member could lead after the change. It must have the items, have
     * synced the configuration, and be able to adopt a longer log. This also applies to the leader,
     * because a crash loses its unsynced entries.
     *
     * @param selfMatchLsn the leader's durable LSN
     * @param lsn the LSN of an entry of the leader's ballot, at or above the truncation point
     */
    static boolean hasNextLeader(
            Configuration present, Map<NodeId, Progress> followers, long selfMatchLsn, long lsn) {
        for (Member member : present.isJoint() ? present.successors() : present.members()) {
            Progress follower = followers.get(member.node()); // Null for the leader.
            boolean hasItems =
                    follower == null || (follower.needsOnlyLog() && follower.flushedLsn > 0);
            long matchLsn = follower == null ? selfMatchLsn : follower.matchLsn;
            if (member.role() == Member.Role.STORAGE
                    && hasItems
                    && matchLsn >= Math.max(present.lsn(), lsn)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the leader is no longer a storage member, and all possible successors wait
     * for its snapshot.
     */
    static boolean isLastWithItems(Configuration present, Map<NodeId, Progress> followers) {
        return present.all().stream()
                .filter(member -> member.role() == Member.Role.STORAGE)
                .map(member -> followers.get(member.node()))
                .allMatch(follower -> follower != null && !follower.needsOnlyLog());
    }

    /**
     * Returns the payload of a joint configuration that takes the vote from an unresponsive member
     * which blocks a new member's admission, or null. At least two voters remain, and all of them
     * answer.
     *
     * @param timeoutNanos how long the admission must have been blocked
     */
    byte @Nullable [] withoutUnresponsiveVoter(
            Configuration present,
            Map<NodeId, Progress> followers,
            long timeoutNanos,
            long nowNanos) {
        boolean isBlocked = false;
        for (Member member : wanted) {
            Progress follower = followers.get(member.node());
            isBlocked |=
                    follower != null
                            && isPromoted(member, present)
                            && follower.awaitsAdmission(timeoutNanos, nowNanos);
        }
        if (!isBlocked) {
            return null;
        }
        List<Member> voters = present.members().stream().filter(Member::votes).toList();
        List<Member> unresponsive =
                voters.stream()
                        .filter(voter -> isUnresponsive(followers.get(voter.node()), nowNanos))
                        .toList();
        if (unresponsive.size() != 1 || voters.size() - 1 < VOTERS_MIN) {
            return null;
        }
        Member gone = unresponsive.getFirst();
        Member absent = new Member(gone.node(), Member.Role.ABSENT);
        List<Member> next = new ArrayList<>(present.members());
        if (wanted.contains(absent)) {
            next.set(next.indexOf(gone), absent);
        } else if (gone.role() == Member.Role.LOG && !wants(gone.node())) {
            next.remove(gone);
        } else {
            return null; // A drained member keeps its vote while the items are copied.
        }
        return present.encodeJoint(next);
    }

    /**
     * @param follower null for the leader itself
     */
    private static boolean isUnresponsive(@Nullable Progress follower, long nowNanos) {
        return follower != null && !follower.holdsLease(nowNanos);
    }

    private static boolean takesEntries(@Nullable Progress follower, long nowNanos) {
        return follower == null || (follower.holdsLease(nowNanos) && !follower.needsSnapshot);
    }

    /** Whether a member gets a vote, or items, that it does not have yet. */
    private static boolean isPromoted(Member wanted, Configuration present) {
        Member before = present.member(wanted.node());
        return wanted.votes() && (before == null || before.role() != wanted.role());
    }

    List<Member> wanted() {
        return wanted;
    }

    /** Stops tracking the followers that are neither current nor future members. */
    void removeFormerMembers(Map<NodeId, Progress> followers, Configuration present) {
        for (Progress follower : List.copyOf(followers.values())) {
            if (!present.has(follower.node) && !wants(follower.node)) {
                removed.add(follower.node);
                followers.remove(follower.node);
                follower.forgetMessages();
            }
        }
        removed.removeAll(followers.keySet());
    }

    Set<NodeId> removed() {
        return removed;
    }
}
