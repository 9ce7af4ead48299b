package dev.stator.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members that a leader is asked to bring about.
 *
 * <pre>
 * the new members are given what they need ──► joint configuration
 *        ──committed──► their configuration ──committed──► done
 * </pre>
 *
 * <p>A new member that has once lost its disk is admitted only when all voters have confirmed the
 * leader. So a voter that does not answer, and is to lose its vote anyway, loses it first.
 *
 * <p>Log replicas may be a majority without a storage member. So the leader proposes the joint
 * configuration only while one of the wanted storage members answers. It proposes the last
 * configuration, and commits it, only when one of them could be elected after a crash.
 *
 * <p>Who leads next ends a joint configuration that it finds, and knows nothing else of the change:
 * it has to be asked again.
 */
final class MemberChange {
    private static final int VOTERS_MIN = 2;

    private List<Member> wanted;

    /** Nodes that are no members any more, until they say that they have no replica. */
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
     * member answers; else null. To be asked from time to time.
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
     * Whether a member that is to become absent keeps its vote for now. An absent member cannot
     * lead, so nobody might after the loss of the leader if another one lacks its items, as a
     * silent one may. That is risked only while the member is silent and the change can be
     * committed without it. Otherwise it would be committed just when the member is back.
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
     * Whether somebody could lead once a change has ended: a storage member that has the items, has
     * synced the configuration, and can adopt a longer log. The leader is no exception, since a
     * crash takes the end of its log.
     *
     * @param selfMatchLsn up to where the leader has synced its log
     * @param lsn of an entry of the leader's ballot that is not below the cut of the logs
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

    /** Whether the leader has left the members, and all that may follow it await its snapshot. */
    static boolean isLastWithItems(Configuration present, Map<NodeId, Progress> followers) {
        return present.all().stream()
                .filter(member -> member.role() == Member.Role.STORAGE)
                .map(member -> followers.get(member.node()))
                .allMatch(follower -> follower != null && !follower.needsOnlyLog());
    }

    /**
     * The payload of a joint configuration that takes the vote from a silent member which keeps a
     * new one from being admitted; else null. Two voters stay at least, all of which answer.
     *
     * @param timeoutNanos for which the admission is waited for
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
            return null; // One that is drained keeps its vote while the items are copied.
        }
        return present.encodeJoint(next);
    }

    /**
     * @param follower null of the leader itself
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

    /** Takes those away that are no members by this configuration, nor are to be some. */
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
