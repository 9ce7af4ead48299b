package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Whom a leader counts while members are exchanged, and whom it tells afterwards. */
class JointConfigurationTest extends OneMember {
    private static final NodeId D = new NodeId(0, 4);
    private static final NodeId E = new NodeId(0, 5);
    private static final List<Member> LOG_REPLICA =
            List.of(
                    storing(A),
                    storing(B),
                    new Member(D, Member.Role.LOG),
                    new Member(C, Member.Role.ABSENT));

    /** A leads, and has just proposed that D and E replace B and C. */
    private Ballot exchangeBoth() {
        List<Member> wanted = List.of(storing(A), storing(D), storing(E));
        Ballot ballot = lead();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        now += 2 * TIMING.leaseNanos(); // The group is idle.
        member.group.changeMembers(wanted, now);
        member.receive(D, new GroupMessage.Accepted(ballot, 1, 1, 1, 1));
        member.receive(E, new GroupMessage.Accepted(ballot, 1, 1, 1, 1));
        member.group.changeMembers(wanted, now);
        assertThat(member.group.configuration().successors()).isEqualTo(wanted);
        assertThat(member.group.lastLsn()).isEqualTo(2);
        return ballot;
    }

    /** Else the old members alone could commit what the new ones never hear of. */
    @Test
    void theEntryThatJoinsNewMembersNeedsThemAlready() {
        Ballot ballot = exchangeBoth();
        member.receive(B, confirmed(ballot, 2));
        member.receive(C, confirmed(ballot, 2));
        assertThat(member.group.committedLsn()).isEqualTo(1);
        member.receive(D, confirmed(ballot, 2));
        assertThat(member.group.committedLsn()).isEqualTo(2);
    }

    /** Else the old members, who never hear of it, could elect one that lacks it. */
    @Test
    void theEntryThatJoinsNewMembersNeedsTheOldOnesStill() {
        Ballot ballot = exchangeBoth();
        member.receive(D, confirmed(ballot, 2));
        member.receive(E, confirmed(ballot, 2));
        assertThat(member.group.committedLsn()).isEqualTo(1);
        member.receive(B, confirmed(ballot, 2));
        assertThat(member.group.committedLsn()).isEqualTo(2);
    }

    /** It was perhaps a replica that is no more, and that has forgotten it. */
    @Test
    void whatANewMemberGrantedBeforeItWasOneDoesNotCount() {
        Ballot ballot = exchangeBoth();
        renewedBy(B, 1);
        renewedBy(D, 1);
        assertThat(member.group.reachesLeader(now)).isFalse();
        member.receive(D, new GroupMessage.Accepted(ballot, 1, 1, 1, 1)); // A late one.
        assertThat(member.group.reachesLeader(now)).isFalse();
        member.receive(D, new GroupMessage.Accepted(ballot, 2, 1, 1, 1));
        assertThat(member.group.reachesLeader(now)).isTrue();
    }

    private boolean answersThatItIsHealthy(Ballot ballot) {
        member.receive(C, new GroupMessage.PreVote(ballot));
        return member.takeSent(C, GroupMessage.PreVoteAnswer.class).getLast().leaderHealthy();
    }

    /** Else a member that alone does not hear it could depose it whenever an exchange begins. */
    @Test
    void aLeaderAwaitsTheGrantsOfNewMembersForOneLease() {
        Ballot ballot = exchangeBoth();
        assertThat(member.group.holdsLease(now)).isFalse();
        now += TIMING.leaseNanos() - 1;
        assertThat(answersThatItIsHealthy(ballot)).isTrue();
        now++;
        assertThat(answersThatItIsHealthy(ballot)).isFalse();
    }

    @Test
    void aLeaderWithoutALeaseSaysSoWhenNoMembersAreExchanged() {
        Ballot ballot = lead();
        assertThat(member.group.holdsLease(now)).isFalse();
        assertThat(answersThatItIsHealthy(ballot)).isFalse();
    }

    /**
     * A leads, B lacks its items, and D has caught up to replace C as a log replica. No member
     * grants a lease yet.
     */
    private Ballot prepareLogReplica() {
        Ballot ballot = lead();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        member.receive(B, new GroupMessage.StoreEmpty(ballot));
        member.group.changeMembers(LOG_REPLICA, now);
        member.receive(D, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        return ballot;
    }

    /** The first call notes how far D is to catch up. */
    private boolean proposesLogReplica() {
        member.group.changeMembers(LOG_REPLICA, now);
        member.group.changeMembers(LOG_REPLICA, now);
        return member.group.configuration().successors().equals(LOG_REPLICA);
    }

    /** If A were lost, only C could lead, and an absent member never does. */
    @Test
    void aMemberThatIsBackKeepsItsVoteUntilAnotherOneHasItsItems() {
        Ballot ballot = prepareLogReplica();
        member.receive(C, new GroupMessage.Accepted(ballot, 1, 1, 1, 1));
        renewedBy(B, 1);
        renewedBy(C, 1);
        assertThat(proposesLogReplica()).isFalse();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 1, 1));
        assertThat(proposesLogReplica()).isTrue();
    }

    /** The log may have been truncated past the unresponsive member. */
    @Test
    void aMemberThatIsBackKeepsItsVoteWhileAnotherOneIsUnresponsive() {
        prepareLogReplica();
        Ballot ballot = member.group.leaderBallot();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 1, 1));
        member.receive(C, new GroupMessage.Accepted(ballot, 1, 1, 1, 1));
        renewedBy(C, 1);
        assertThat(proposesLogReplica()).isFalse();
        renewedBy(B, 1);
        assertThat(proposesLogReplica()).isTrue();
    }

    /** The items may take long, or never come to a full disk. */
    @Test
    void anUnresponsiveMemberGetsItsLogReplicaOnceOneWithoutItemsCanCommitThat() {
        prepareLogReplica();
        assertThat(proposesLogReplica()).isFalse();
        renewedBy(B, 1);
        assertThat(proposesLogReplica()).isTrue();
    }

    @Test
    void aMemberThatNeedsASnapshotCommitsNoLogReplica() {
        Ballot ballot = prepareLogReplica();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Behind(ballot, GroupMessage.Behind.NO_LOG, 0));
        assertThat(member.group.holdsLease(now)).isTrue();
        assertThat(proposesLogReplica()).isFalse();
    }

    /** It may yet hear that it was removed before. */
    @Test
    void whoHoldsNothingOfTheBallotGrantsNothingInIt() {
        Ballot ballot = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 0, 0, 0, 1));
        assertThat(member.group.reachesLeader(now)).isFalse();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 0, 0, 1));
        assertThat(member.group.reachesLeader(now)).isTrue();
    }

    /** A leads after another one that was replacing C by D. */
    private Ballot leadAmidAnExchange(List<Member> wanted) {
        Ballot before = new Ballot(1, B);
        LogEntry joint =
                new LogEntry(1, before, LogEntry.Kind.CONFIGURATION, FIRST.encodeJoint(wanted));
        member.receive(B, new GroupMessage.Accept(before, 0, before, List.of(joint), 0, 0, 1));
        member.receive(B, new GroupMessage.Resigned(before));
        Ballot ballot = lead();
        member.receive(B, confirmed(ballot, 2));
        return ballot;
    }

    @Test
    void aNewLeaderEndsTheExchangeThatItFinds() {
        List<Member> wanted = List.of(storing(A), storing(B), storing(D));
        leadAmidAnExchange(wanted);
        assertThat(member.group.committedLsn()).isEqualTo(2);
        assertThat(member.group.configuration().members()).isEqualTo(wanted);
        assertThat(member.group.configuration().isJoint()).isFalse();
    }

    private List<GroupMessage.Removed> sentToCAfterAPause() {
        renewedBy(C, 1);
        member.sent.clear();
        now += TIMING.retransmitNanos();
        member.group.onTick(now, true);
        return member.takeSent(C, GroupMessage.Removed.class);
    }

    /** A leader of thousands of groups could never rest. */
    @Test
    void aRemovedMemberIsNotifiedUntilItHasLeft() {
        Ballot ballot = leadAmidAnExchange(List.of(storing(A), storing(B), storing(D)));
        member.receive(B, confirmed(ballot, 3));
        assertThat(sentToCAfterAPause()).hasSize(1);
        assertThat(sentToCAfterAPause()).hasSize(1);
        member.receive(C, new GroupMessage.Left(ballot));
        assertThat(sentToCAfterAPause()).isEmpty();
    }

    @Test
    void aNewMemberGetsItsVoteOnlyWithTheLogAndWithItemsOnDisk() {
        List<Member> wanted = List.of(storing(A), storing(B), storing(D));
        Ballot ballot = lead();
        member.group.propose(new byte[1]);
        member.receive(B, confirmed(ballot, 1));
        member.group.changeMembers(wanted, now);

        member.receive(D, new GroupMessage.Accepted(ballot, 2, 1, 0, 1));
        member.group.changeMembers(wanted, now);
        assertThat(member.group.configuration().isJoint()).as("without items").isFalse();

        member.group.propose(new byte[1]);
        member.group.changeMembers(wanted, now);
        member.receive(D, new GroupMessage.Accepted(ballot, 2, 1, 1, 1));
        member.group.changeMembers(wanted, now);
        assertThat(member.group.configuration().isJoint()).as("while it lags").isFalse();

        member.receive(D, new GroupMessage.Accepted(ballot, 3, 1, 1, 1));
        member.group.changeMembers(wanted, now);
        assertThat(member.group.configuration().isJoint()).isTrue();
    }

    @Test
    void noChangeBeginsBeforeAnEntryOfTheBallotIsCommitted() {
        lead();

        member.group.changeMembers(List.of(storing(A), storing(B)), now);

        assertThat(member.group.configuration()).isEqualTo(FIRST);
    }

    @Test
    void theOldMembersGoOnlyOnceTheJointEntryIsCommitted() {
        exchangeBoth();

        member.group.onTick(now, true);

        assertThat(member.group.lastLsn()).isEqualTo(2);
    }

    @Test
    void noMemberIsNotifiedOfAnUncommittedRemovalNorOfAnothers() {
        Ballot ballot = leadAmidAnExchange(List.of(storing(A), storing(B), storing(D)));
        member.group.notifyRemoved(C);
        assertThat(member.takeSent(C, GroupMessage.Removed.class)).isEmpty();

        member.receive(B, confirmed(ballot, 3));
        member.group.notifyRemoved(B);
        assertThat(member.takeSent(B, GroupMessage.Removed.class)).isEmpty();
    }

    @Test
    void aMemberThatIsWantedAgainIsNotifiedOfNoRemoval() {
        Ballot ballot = leadAmidAnExchange(List.of(storing(A), storing(B), storing(D)));
        member.receive(B, confirmed(ballot, 3));

        member.group.changeMembers(MEMBERS, now);

        assertThat(sentToCAfterAPause()).isEmpty();
    }

    @Test
    void aLeaderThatIsExchangedTakesNoWritesAndGoesWithTheCommit() {
        Ballot ballot = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 1, 1));
        member.group.changeMembers(List.of(storing(B), storing(C)), now);
        member.receive(B, new GroupMessage.Accepted(ballot, 2, 1, 1, 1));
        member.receive(C, confirmed(ballot, 2));
        assertThat(member.group.propose(new byte[1])).isEmpty();

        member.receive(B, new GroupMessage.Accepted(ballot, 3, 2, 1, 1));
        assertThat(member.removals).as("its own copy counts no more").isZero();

        member.receive(C, confirmed(ballot, 3));
        assertThat(member.removedAtLsn).isEqualTo(3);
    }

    @Test
    void aLostLogIsReadmittedOnlyOnceTheOthersKnowTheMembers() {
        Ballot ballot = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        member.group.changeMembers(List.of(storing(A), storing(B)), now);
        member.receive(C, new GroupMessage.LogLost(ballot, 9));
        renewedBy(B, 1);

        member.receive(C, new GroupMessage.LogLost(ballot, 9));

        assertThat(member.takeSent(C, GroupMessage.Readmission.class)).isEmpty();
    }

    /** It may have started an election since, and no member has asked it. */
    @Test
    void whoIsAwaitedGetsItsVoteBackWhenItHasConfirmedThatItHasNone() {
        Ballot ballot = exchangeBoth();
        List<Member> voting = member.group.configuration().successors();
        List<Member> awaiting = List.of(storing(A), storing(D), new Member(E, Member.Role.ABSENT));
        for (long lsn = 2; lsn <= 5; lsn++) {
            member.receive(B, confirmed(ballot, lsn));
            renewedBy(D, 1);
            member.receive(D, new GroupMessage.Accepted(ballot, lsn, 0, 1, 1));
            member.group.changeMembers(awaiting, now);
        }
        assertThat(member.group.configuration().members()).isEqualTo(awaiting);

        member.group.changeMembers(voting, now);
        assertThat(member.group.configuration().successors()).isEmpty();

        member.receive(E, new GroupMessage.Accepted(ballot, 5, 5, 1, 0));
        member.group.changeMembers(voting, now);
        assertThat(member.group.configuration().successors()).isEqualTo(voting);
    }

    private static final Member AWAITED = new Member(C, Member.Role.ABSENT);
    private static final List<Member> WITH_LOG_REPLICA =
            List.of(storing(A), storing(B), new Member(D, Member.Role.LOG), AWAITED);

    /** D has lost its disk, and is to be a member; what A has proposed after a while. */
    private List<Member> successorsAfter(long nanos, List<Member> wanted, NodeId... answering) {
        Ballot ballot = lead();
        member.receive(B, confirmed(ballot, 1));
        member.group.changeMembers(wanted, now);
        member.receive(D, new GroupMessage.LogLost(ballot, 2));
        now += nanos;
        for (NodeId node : answering) {
            renewedBy(node, 1);
            member.receive(node, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        }
        member.group.changeMembers(wanted, now);
        return member.group.configuration().successors();
    }

    @Test
    void anUnresponsiveMemberThatKeepsItsLogReplicaOutLosesItsVoteFirst() {
        assertThat(successorsAfter(TIMING.leaseNanos(), WITH_LOG_REPLICA, B))
                .containsExactly(storing(A), storing(B), AWAITED);
    }

    @Test
    void anUnresponsiveMemberHasALeaseToAnswer() {
        assertThat(successorsAfter(0, WITH_LOG_REPLICA, B)).isEmpty();
    }

    @Test
    void aMemberThatAnswersKeepsItsVote() {
        assertThat(successorsAfter(TIMING.leaseNanos(), WITH_LOG_REPLICA, B, C)).isEmpty();
    }

    @Test
    void ofTwoUnresponsiveMembersNoneLosesItsVote() {
        assertThat(successorsAfter(TIMING.leaseNanos(), WITH_LOG_REPLICA)).isEmpty();
    }

    @Test
    void anUnresponsiveMemberThatIsDrainedKeepsItsVote() {
        List<Member> wanted = List.of(storing(A), storing(B), storing(D));

        assertThat(successorsAfter(TIMING.leaseNanos(), wanted, B)).isEmpty();
    }
}
