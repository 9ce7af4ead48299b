package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.replication.NodeMessage.GroupBallot;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What must end together with something else: elections, and leaderships. */
class LeadershipEndTest extends OneMember {
    private static GroupMessage.Promise promise(Ballot ballot) {
        return new GroupMessage.Promise(ballot, 0, Ballot.NONE, 0);
    }

    /** Else a late promise makes it lead in a ballot that is another one's. */
    @Test
    void anElectionEndsWhenAnotherMemberLeads() {
        Ballot own = startElection();
        member.group.onPersisted(member.records, now);
        member.receive(C, accept(new Ballot(own.round() + 1, C), 1));
        assertThat(member.group.isCandidate()).isFalse();
        member.receive(B, promise(own));
        assertThat(member.group.leads()).isFalse();
    }

    /** Else its own promise could still be outvoted, and two would lead. */
    @Test
    void anElectionEndsWhenAnotherBallotIsPromised() {
        Ballot own = startElection();
        member.group.onPersisted(member.records, now);
        member.receive(C, new GroupMessage.Prepare(new Ballot(own.round() + 1, C), 0));
        assertThat(member.group.isCandidate()).isFalse();
    }

    @Test
    void aLeaderThatPromisesAnotherBallotLeadsNoMore() {
        Ballot own = lead();
        member.receive(C, new GroupMessage.Prepare(new Ballot(own.round() + 1, C), 0));
        assertThat(member.takeSent(C, GroupMessage.Promise.class)).hasSize(1);
        assertThat(member.group.leads()).isFalse();
    }

    @Test
    void aLeaderThatHearsOfALaterOneLeadsNoMore() {
        Ballot own = lead();
        member.receive(C, accept(new Ballot(own.round() + 1, C), 1));
        assertThat(member.group.leads()).isFalse();
        assertThat(member.group.leaderBallot().owner()).isEqualTo(C);
    }

    /** It would lead without any items. */
    @Test
    void anElectionEndsWithTheStore() {
        Ballot own = startElection();
        member.group.onPersisted(member.records, now);
        member.group.loseStore();
        assertThat(member.group.isCandidate()).isFalse();
        member.receive(B, promise(own));
        assertThat(member.group.leads()).isFalse();
    }

    /**
     * A node runs only a few elections at a time. Groups that can have no leader would block the
     * others.
     */
    @Test
    void noElectionStartsWithoutAQuorum() {
        for (int ticks = 0; ticks < 50; ticks++) {
            now += TIMING.heartbeatNanos();
            assertThat(member.group.onTick(now, true)).isEqualTo(ReplicationGroup.IDLE);
            assertThat(member.group.isCandidate()).isFalse();
        }
        assertThat(member.sent).isEmpty();
        assertThat(startElection().owner()).as("once B is heard").isEqualTo(A);
    }

    /** So that a node with thousands of groups need not ask each of them again and again. */
    @Test
    void aMemberThatMayNotStartAnElectionYetAwaitsItsTurn() {
        long idleNanos;
        do {
            renewedBy(B, 1);
            idleNanos = member.group.onTick(now, false);
        } while (idleNanos < TIMING.leaseNanos());
        assertThat(idleNanos).isEqualTo(ReplicationGroup.AWAITS_TURN);
        assertThat(member.group.isCandidate()).isFalse();
        assertThat(member.group.onTick(now, true)).isZero();
        assertThat(member.group.isCandidate()).isTrue();
    }

    /**
     * C is gone. B has promised a higher ballot, but has no store and so cannot start an election.
     * No other member brings about a ballot that both are in.
     */
    @Test
    void aLeaderWithoutALeaseAsksWhoHasWithdrawn() {
        Ballot own = lead();
        renewedBy(B, 1);
        member.group.onFlushed(1);
        member.receive(B, new GroupMessage.Accepted(own, 1, 1, 1, 1));
        renewedBy(B, 1, new NodeMessage.GroupBallot(GROUP, own));
        member.sent.clear();
        for (int ticks = 0; ticks < 10; ticks++) {
            renewedBy(B, 1);
            member.group.onTick(now, true);
        }
        assertThat(member.takeSent(B, GroupMessage.Accept.class)).isNotEmpty();
        Ballot higher = new Ballot(own.round() + 1, C);
        member.receive(B, new GroupMessage.Refusal(own, higher, false));
        member.receive(C, new GroupMessage.PreVoteAnswer(own, false));
        assertThat(member.takeSent(B, GroupMessage.Prepare.class))
                .singleElement()
                .matches(prepare -> prepare.ballot().isAbove(higher));
    }

    @Test
    void aLeaderThatWasReplacedUnawaresDoesNotDeposeItsSuccessor() {
        Ballot own = lead();
        Ballot successor = new Ballot(own.round() + 1, C);
        member.sent.clear();

        member.receive(B, new GroupMessage.Refusal(own, successor, false));
        member.receive(B, new GroupMessage.PreVoteAnswer(successor, true));

        assertThat(member.takeSent(B, GroupMessage.Prepare.class)).isEmpty();
        assertThat(member.group.leads() || member.group.isCandidate()).isFalse();
    }

    @Test
    void aLeaderWithALeaseOutbidsARivalAtOnce() {
        Ballot own = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(own, 1, 1, 1, 1));
        Ballot rival = new Ballot(own.round() + 1, C);
        member.sent.clear();

        member.receive(C, new GroupMessage.Refusal(own, rival, false));

        assertThat(member.takeSent(C, GroupMessage.Prepare.class))
                .singleElement()
                .matches(prepare -> prepare.ballot().isAbove(rival));
    }

    /** Else the next write would meet the refusal, however late, and its outcome be unknown. */
    @Test
    void anIdleLeaderWithALeaseAsksWhoHasWithdrawn() {
        Ballot own = lead();
        member.group.onFlushed(1);
        for (NodeId follower : List.of(B, C)) {
            renewedBy(follower, 1);
            member.receive(follower, new GroupMessage.Accepted(own, 1, 1, 1, 1));
        }
        member.group.onTick(now, true);
        renewedBy(B, 1, new NodeMessage.GroupBallot(GROUP, own));
        member.sent.clear();
        for (int ticks = 0; ticks < 10; ticks++) {
            renewedBy(B, 1);
            renewedBy(C, 1);
            member.group.onTick(now, true);
        }
        assertThat(member.group.holdsLease(now)).isTrue();
        assertThat(member.takeSent(B, GroupMessage.Accept.class)).isNotEmpty();
    }

    /** Else nobody would know what has become of them. */
    @Test
    void aTransferringLeaderResignsOnceItsWritesAreCommitted() {
        Ballot own = lead();
        assertThat(member.group.propose(new byte[1])).isPresent();
        member.group.flush(now);
        member.group.onPersisted(member.records, now);
        member.group.transferLeadership(now);
        assertThat(member.group.propose(new byte[1])).as("no more writes").isEmpty();
        assertThat(member.group.leads()).isTrue();
        member.sent.clear();

        member.receive(B, confirmed(own, 2));
        assertThat(member.group.committedLsn()).isEqualTo(2);
        assertThat(member.group.leads()).isFalse();
        assertThat(member.takeSent(C, GroupMessage.Resigned.class)).hasSize(1);
    }

    /** It takes no more writes, and no message may come for long. */
    @Test
    void aTransferringLeaderWithNothingInFlightResignsAtOnce() {
        Ballot own = lead();
        member.receive(B, confirmed(own, 1));
        member.group.transferLeadership(now);
        assertThat(member.group.leads()).isFalse();
        assertThat(member.group.leaderBallot()).isEqualTo(Ballot.NONE);
        assertThat(member.leadershipsLost).isOne();
    }

    /** The word that it sent at once may be lost. */
    @Test
    void theHeartbeatOfALeaderThatResignedFreesItsFollowers() {
        Ballot led = new Ballot(1, B);
        member.receive(B, accept(led, 1));
        List<GroupBallot> steppedDown = List.of(new GroupBallot(GROUP, led));
        member.receive(B, new NodeMessage.Heartbeat(1, 1, 0, steppedDown));
        assertThat(member.group.leaderBallot()).isEqualTo(Ballot.NONE);
    }

    private Ballot leadWithALease() {
        Ballot ballot = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        return ballot;
    }

    @Test
    void aLeaderThatHadNothingToDoHasTimeForItsNextWrite() {
        leadWithALease();
        for (long waited = 0; waited < TIMING.stallNanos(); waited += TIMING.heartbeatNanos()) {
            renewedBy(B, 1);
        }
        member.group.propose(new byte[1]);
        member.group.onTick(now, true);
        assertThat(member.group.leads()).as("before the write is flushed").isTrue();
        member.group.flush(now);
        member.group.onTick(now, true);
        assertThat(member.group.leads()).isTrue();
    }

    /** Each heartbeat that only one member answers is a break of the other one's link. */
    private boolean leadsAfterFailedTransfer(NodeId... answeringInTurn) {
        leadWithALease();
        member.group.propose(new byte[1]);
        member.group.flush(now);
        member.group.transferLeadership(now);
        for (long end = now + 2 * TIMING.leaseNanos(); now < end && member.group.leads(); ) {
            for (NodeId node : answeringInTurn) {
                renewedBy(node, 1);
            }
            member.group.onTick(now, true);
        }
        return member.group.leads();
    }

    /** Its questions may all fall into the cuts, and no write is taken meanwhile. */
    @Test
    void aLeadershipTransferBehindFlappingLinksWaitsOnlyALeaseForItsWrites() {
        assertThat(leadsAfterFailedTransfer(B, C)).isFalse();
    }

    /** A slow disk is no reason for writes with an unknown outcome. */
    @Test
    void aLeadershipTransferBehindSteadyLinksWaitsLongerForItsWrites() {
        assertThat(leadsAfterFailedTransfer(B)).isTrue();
    }

    @Test
    void aLeaderThatGetsOnMayAlwaysHaveSomethingInFlight() {
        Ballot ballot = leadWithALease();
        long since = now;
        for (long lsn = 1; now - since < 2 * TIMING.stallNanos(); lsn++) {
            member.group.propose(new byte[1]);
            member.group.flush(now);
            member.receive(B, new GroupMessage.Accepted(ballot, lsn, lsn, 0, 1));
            renewedBy(B, 1);
            member.group.onTick(now, true);
            assertThat(member.group.leads()).as("with entry %d", lsn).isTrue();
            assertThat(member.group.committedLsn()).isEqualTo(lsn);
        }
    }

    /** Its own disk may be the last one to have it. */
    @Test
    void aNewLeaderHasTimeForWhatItFinds() {
        Ballot before = new Ballot(1, B);
        member.receive(B, accept(before, 0, Ballot.NONE, 0, before));
        member.receive(B, new GroupMessage.Resigned(before));
        Ballot ballot = startElection();
        member.group.onPersisted(member.records, now);
        member.group.onMessage(B, promise(ballot), now);
        renewedBy(B, 1);
        member.group.onMessage(B, new GroupMessage.Accepted(ballot, 2, 0, 0, 1), now);
        assertThat(member.group.reachesLeader(now)).isTrue();
        member.group.onTick(now, true);
        assertThat(member.group.leads()).isTrue();
    }

    @Test
    void nobodyLeadsInTheBallotOfAnother() {
        Ballot promised = new Ballot(3, B);
        RecoveredReplica durable = new RecoveredReplica();
        durable.replay(new GroupRecord.Promised(promised));
        Acceptor acceptor =
                new Acceptor(
                        new ReplicationGroup.Origin(GROUP, MEMBERS, durable, false),
                        Limits.DEFAULT,
                        member.leases,
                        member);
        assertThatThrownBy(() -> new Leadership(acceptor, promised, member, now))
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("only its owner leads");
        assertThatThrownBy(() -> new Leadership(acceptor, new Ballot(2, A), member, now))
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("promised its own ballot");
    }
}
