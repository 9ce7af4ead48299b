package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.NodeMessage.GroupBallot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One member of a group of three, for tests that make the messages of the others by hand. */
abstract class OneMember {
    static final NodeId A = new NodeId(0, 1);
    static final NodeId B = new NodeId(0, 2);
    static final NodeId C = new NodeId(0, 3);
    static final GroupId GROUP = new GroupId(7);
    static final List<Member> MEMBERS = List.of(storing(A), storing(B), storing(C));
    static final Configuration FIRST = Configuration.first(MEMBERS);
    static final Timing TIMING = Timing.DEFAULT;
    static final long MILLIS = 1_000_000;

    record Sent(NodeId to, GroupMessage message) {}

    /** The member A in its second run; its disk is as fast as thought. */
    final class MemberA implements GroupPort {
        final Leases leases;
        final LogPages pages;
        final List<Sent> sent = new ArrayList<>();
        final List<NodeMessage> toNodes = new ArrayList<>();
        final RecoveredReplica disk = new RecoveredReplica();
        Consumer<GroupRecord> onPersist = record -> {};
        long records;
        int snapshotsNeeded;
        boolean hasBacklog;
        int storeTakes = Integer.MAX_VALUE;
        int removals;
        long removedAtLsn;
        long cutLsnMax = Long.MAX_VALUE;
        int leadershipsLost;
        final List<Long> committed = new ArrayList<>();
        final ReplicationGroup group;

        /** One that is new on its node, which has run for long. */
        MemberA(Limits limits) {
            this(false, 0, List.of(), limits);
            group.startFrom(0, Ballot.NONE, FIRST);
        }

        /** A member that has yet to learn what its store holds. */
        MemberA(boolean recovered, long startedAtNanos, List<GroupRecord> records, Limits limits) {
            pages = new LogPages(limits, startedAtNanos);
            leases = new Leases(A, 2, List.of(A, B, C), TIMING, startedAtNanos);
            RecoveredReplica durable = new RecoveredReplica();
            records.forEach(durable::replay);
            records.forEach(disk::replay);
            group =
                    new ReplicationGroup(
                            new ReplicationGroup.Origin(GROUP, MEMBERS, durable, recovered),
                            limits,
                            leases,
                            this);
        }

        @Override
        public LogPages pages() {
            return pages;
        }

        void receive(NodeId from, GroupMessage message) {
            group.onMessage(from, message, now);
            group.flush(now);
            group.onPersisted(records, now);
        }

        void receive(NodeId from, NodeMessage message) {
            leases.onMessage(
                    from,
                    message,
                    now,
                    (_, answer) -> toNodes.add(answer),
                    new Leases.GroupListener() {
                        @Override
                        public void steppedDown(GroupBallot steppedDown) {
                            group.onSteppedDown(steppedDown.ballot(), now);
                        }

                        @Override
                        public void withdrawn(NodeId follower, GroupBallot withdrawn) {
                            group.onWithdrawn(follower, withdrawn.ballot());
                        }
                    });
        }

        NodeMessage.HeartbeatAnswer lastAnswer() {
            return (NodeMessage.HeartbeatAnswer) toNodes.getLast();
        }

        /** The messages of a kind that were sent to a node, and forgets all. */
        <T extends GroupMessage> List<T> takeSent(NodeId to, Class<T> kind) {
            List<T> taken =
                    sent.stream()
                            .filter(message -> message.to().equals(to))
                            .map(Sent::message)
                            .filter(kind::isInstance)
                            .map(kind::cast)
                            .toList();
            sent.clear();
            return taken;
        }

        @Override
        public void send(NodeId to, GroupMessage message) {
            sent.add(new Sent(to, message));
        }

        @Override
        public void persist(GroupRecord record) {
            records++;
            onPersist.accept(record);
            disk.replay(record);
        }

        @Override
        public void committed(LogEntry entry) {
            committed.add(entry.lsn());
        }

        @Override
        public boolean storeKeepsUp() {
            return committed.size() < storeTakes;
        }

        @Override
        public void leadershipGained(Ballot ballot, long ballotStartLsn) {}

        @Override
        public void leadershipLost(Ballot ballot) {
            leadershipsLost++;
        }

        @Override
        public void removed(Ballot promised, long lsn) {
            removals++;
            removedAtLsn = lsn;
        }

        @Override
        public long beforeTruncation(long toLsn) {
            return Math.min(toLsn, cutLsnMax);
        }

        @Override
        public boolean hasBacklog() {
            return hasBacklog;
        }

        @Override
        public void membersChanged() {}

        @Override
        public void logStarted() {}

        @Override
        public void unanswered(NodeId member) {}

        @Override
        public void backlogNeeded(NodeId follower) {}

        @Override
        public void snapshotNeeded(NodeId follower) {
            snapshotsNeeded++;
        }
    }

    long now = 10_000 * MILLIS;
    MemberA member = new MemberA(Limits.DEFAULT);

    static Member storing(NodeId node) {
        return new Member(node, Member.Role.STORAGE);
    }

    static NodeMessage.Heartbeat heartbeat(long incarnation, long sequence, long lastAnswerSeen) {
        return new NodeMessage.Heartbeat(incarnation, sequence, lastAnswerSeen, List.of());
    }

    static GroupMessage.Accept accept(Ballot ballot, long incarnation) {
        return new GroupMessage.Accept(ballot, 0, Ballot.NONE, List.of(), 0, 0, incarnation);
    }

    static GroupMessage.Accept accept(
            Ballot ballot, long previousLsn, Ballot previous, long committed, Ballot... entries) {
        List<LogEntry> list = new ArrayList<>();
        for (Ballot entry : entries) {
            list.add(
                    new LogEntry(
                            previousLsn + list.size() + 1,
                            entry,
                            LogEntry.Kind.COMMAND,
                            new byte[] {1}));
        }
        return new GroupMessage.Accept(ballot, previousLsn, previous, list, committed, 0, 1);
    }

    /** A member starts no election unless a quorum is reachable. */
    private void hearB() {
        PeerLink link = member.leases.link(B);
        link.onContact(link.peerIncarnation(), now);
    }

    /** Sends questions until somebody is asked for a promise. */
    Ballot startElection() {
        List<GroupMessage.Prepare> asked = List.of();
        while (asked.isEmpty()) {
            now += TIMING.heartbeatNanos();
            hearB();
            member.group.onTick(now, true);
            member.group.onMessage(B, new GroupMessage.PreVoteAnswer(Ballot.NONE, false), now);
            asked = member.takeSent(B, GroupMessage.Prepare.class);
        }
        return asked.getFirst().ballot();
    }

    Ballot lead() {
        for (int asked = 0; !member.group.leads(); asked++) {
            assertThat(asked).as("times without success").isLessThan(1_000);
            now += TIMING.heartbeatNanos();
            hearB();
            member.group.onTick(now, true);
            member.receive(B, new GroupMessage.PreVoteAnswer(Ballot.NONE, false));
            member.takeSent(B, GroupMessage.Prepare.class)
                    .forEach(prepare ->
                            member.receive(
                                    B,
                                    new GroupMessage.Promise(prepare.ballot(), 0, Ballot.NONE, 0)));
        }
        return member.group.leaderBallot();
    }

    NodeMessage.Heartbeat nextHeartbeatTo(NodeId node) {
        List<NodeMessage.Heartbeat> heartbeats = new ArrayList<>();
        now += TIMING.heartbeatNanos();
        member.leases.onTick(
                now,
                (to, message) -> {
                    if (to.equals(node) && message instanceof NodeMessage.Heartbeat heartbeat) {
                        heartbeats.add(heartbeat);
                    }
                });
        return heartbeats.getLast();
    }

    void renewedBy(NodeId node, long run, GroupBallot... withdrawn) {
        long sequence = nextHeartbeatTo(node).sequence();
        member.receive(
                node,
                new NodeMessage.HeartbeatAnswer(
                        run, 2, sequence, sequence, true, List.of(withdrawn)));
    }

    static GroupMessage.Accepted confirmed(Ballot ballot, long lsn) {
        return new GroupMessage.Accepted(ballot, lsn, 0, 0, 0);
    }
}
