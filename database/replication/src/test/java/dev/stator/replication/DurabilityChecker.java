package dev.stator.replication;

import dev.stator.replication.GroupCluster.SimulatedNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares what the members of a {@link GroupCluster} send and do with what their disks hold. A
 * mistake shows when it is made, and needs no crash at the right moment.
 *
 * <ul>
 *   <li>Promises, acceptances and a leader's entries leave only after the sync of what they
 *       confirm. An acceptance is of the leader's entry, and of no other one at that LSN.
 *   <li>A leader is a storage replica with items. It has the synced promises of a quorum, and all
 *       that earlier ballots have committed.
 *   <li>A quorum has synced an entry before it is committed, and keeps it afterwards.
 *   <li>A replica reports as flushed, and truncates from its log, only what its store has flushed.
 *   <li>A leader lets members truncate only what two stores have flushed.
 * </ul>
 */
final class DurabilityChecker {
    private final GroupCluster cluster;

    /** The ballots of the entries that leaders have sent. */
    private final Map<Slot, Ballot> sent = new HashMap<>();

    private final TreeMap<Ballot, LogEntry> lastCommittedIn = new TreeMap<>();
    private @Nullable Commit lastCommit;

    /** The highest LSN that each node's store has ever flushed. */
    private final Map<NodeId, Long> everFlushed = new HashMap<>();

    /** Up to where logs may be cut, by all that is known of the stores. */
    private long cuttableLsn;

    /** A leader begins with its own base, which a snapshot may have put anywhere. */
    private final Map<Ballot, Long> firstBaseLsns = new HashMap<>();

    private final Map<Ballot, List<Member>> wanted = new HashMap<>();

    private record Slot(Ballot leader, long lsn) {}

    private record Commit(LogEntry entry, Configuration configuration) {}

    DurabilityChecker(GroupCluster cluster) {
        this.cluster = cluster;
    }

    void sending(SimulatedNode node, GroupMessage message) {
        RecoveredReplica disk = node.wal.durable();
        boolean isPromised = !message.ballot().isAbove(disk.promised());
        switch (message) {
            case GroupMessage.Promise promise ->
                    require(
                            isPromised && describes(promise, disk),
                            node,
                            "promises what is not synced",
                            message);
            case GroupMessage.Accepted accepted -> {
                require(
                        isPromised && holds(disk, accepted),
                        node,
                        "accepts what is not synced",
                        message);
                checkFlushed(node, accepted.flushedLsn(), message);
            }
            case GroupMessage.Behind behind
                    when behind.tryFromLsn() != GroupMessage.Behind.NO_LOG ->
                    checkFlushed(node, behind.flushedLsn(), message);
            case GroupMessage.Accept accept -> {
                require(isPromised, node, "proposes in a ballot that is not synced", message);
                sent.put(new Slot(accept.ballot(), accept.previousLsn()), accept.previousBallot());
                accept.entries()
                        .forEach(entry ->
                                sent.put(new Slot(accept.ballot(), entry.lsn()), entry.ballot()));
                checkCut(node, accept.ballot(), accept.truncateLsn());
            }
            default -> {}
        }
    }

    /** Entries that were synced behind the promise are of its ballot, or adopted in it. */
    private static boolean describes(GroupMessage.Promise promise, RecoveredReplica disk) {
        return disk.promised().isAbove(promise.ballot())
                || disk.reaches(promise.lastLsn(), promise.lastBallot())
                || disk.log().lastBallot().equals(promise.ballot());
    }

    private boolean holds(RecoveredReplica disk, GroupMessage.Accepted accepted) {
        Ballot leaders = sent.get(new Slot(accepted.ballot(), accepted.lsn()));
        return leaders == null
                ? accepted.lsn() <= disk.lastLsn()
                : disk.reaches(accepted.lsn(), leaders);
    }

    void flushed(SimulatedNode node) {
        everFlushed.merge(node.id, node.flushedLsn, Math::max);
        List<Long> lsns = everFlushed.values().stream().sorted().toList();
        cuttableLsn = Math.max(cuttableLsn, lsns.size() < 2 ? 0 : lsns.get(lsns.size() - 2));
    }

    /** An answer that has waited for the WAL may leave after the store was lost. */
    private void checkFlushed(SimulatedNode node, long lsn, GroupMessage message) {
        require(
                lsn <= node.flushedInRunLsn,
                node,
                "reports a flush that its store has not made",
                message);
    }

    private void checkCut(SimulatedNode node, Ballot ballot, long lsn) {
        if (lsn > cuttableLsn && isOnlyStore(node, ballot)) {
            cuttableLsn = Math.min(lsn, node.flushedLsn);
        }
        require(
                lsn <= Math.max(cuttableLsn, firstBaseLsns.getOrDefault(ballot, 0L)),
                node,
                "has logs cut where no two stores have flushed",
                lsn);
    }

    /** The leader is asked to bring these members about. */
    void asked(SimulatedNode leader, List<Member> members) {
        wanted.put(leader.group().leaderBallot(), members);
    }

    /** A group that is to have one store cannot wait for two. */
    private boolean isOnlyStore(SimulatedNode node, Ballot ballot) {
        List<Member> coming = wanted.getOrDefault(ballot, List.of());
        return node.group().members().stream()
                .allMatch(member ->
                        member.role() == Member.Role.LOG
                                || member.node().equals(node.id)
                                || coming.contains(new Member(member.node(), Member.Role.LOG)));
    }

    void elected(SimulatedNode node, Ballot ballot) {
        ReplicationGroup group = node.group();
        firstBaseLsns.put(ballot, group.baseLsn());
        Member storing = new Member(node.id, Member.Role.STORAGE);
        require(
                node.hasItems()
                        && (group.configuration().members().contains(storing)
                                || group.configuration().successors().contains(storing)),
                node,
                "leads, and is no storage replica with items",
                group.configuration());
        require(
                isQuorum(group.configuration(), voter -> voter.wal.hasEverPromised(ballot)),
                node,
                "leads without the synced promises of a quorum",
                ballot);
        for (LogEntry entry : lastCommittedIn.headMap(ballot).values()) {
            require(
                    entry.lsn() <= group.baseLsn()
                            || (entry.lsn() <= group.lastLsn()
                                    && group.ballotAt(entry.lsn()).equals(entry.ballot())),
                    node,
                    "leads without an entry that is committed",
                    entry);
        }
    }

    /** The entry is committed for the first time. */
    void committed(SimulatedNode node, LogEntry entry) {
        ReplicationGroup group = node.group();
        require(group.leads(), node, "commits what no leader has committed", entry);
        require(
                isQuorum(group.configuration(), voter -> voter.wal.hasEverHeld(entry)),
                node,
                "commits what no quorum has synced",
                entry);
        LogEntry last = group.entry(group.committedLsn());
        require(
                last.ballot().equals(group.leaderBallot()),
                node,
                "commits without an entry of its own ballot",
                last);
        lastCommittedIn.put(group.leaderBallot(), entry);
        lastCommit = new Commit(entry, group.configuration());
    }

    /** To be called after each event. */
    void checkDisks() {
        for (SimulatedNode node : cluster.nodes) {
            if (node.takesPart()) {
                long baseLsn = node.group().baseLsn();
                require(
                        !node.hasItems() || baseLsn <= node.flushedLsn,
                        node,
                        "has cut off its log what its store has not flushed",
                        baseLsn);
                if (node.group().leads()) {
                    checkCut(node, node.group().leaderBallot(), baseLsn);
                }
            }
        }
        Commit commit = lastCommit;
        if (commit != null
                && !isQuorum(commit.configuration(), voter -> keeps(voter, commit.entry()))) {
            throw new AssertionError(
                    "no quorum of disks has kept " + commit + " at " + cluster.nowNanos);
        }
    }

    /** A replica that has lost its disk counts for what it had, until it has a vote again. */
    private static boolean keeps(SimulatedNode node, LogEntry entry) {
        return node.hasLostLog() || node.wal.durable().reaches(entry.lsn(), entry.ballot());
    }

    /** Counted apart from the code that is checked. */
    private boolean isQuorum(Configuration configuration, Predicate<SimulatedNode> counts) {
        return isMajority(configuration.members(), counts)
                && (configuration.successors().isEmpty()
                        || isMajority(configuration.successors(), counts));
    }

    private boolean isMajority(List<Member> members, Predicate<SimulatedNode> counts) {
        int lead = 0;
        for (Member member : members) {
            if (member.role() != Member.Role.ABSENT) {
                lead += counts.test(cluster.node(member.node())) ? 1 : -1;
            }
        }
        return lead > 0;
    }

    private void require(boolean holds, SimulatedNode node, String otherwise, Object detail) {
        if (!holds) {
            throw new AssertionError(
                    "node %d %s, at %d: %s"
                            .formatted(node.id.low(), otherwise, cluster.nowNanos, detail));
        }
    }
}
