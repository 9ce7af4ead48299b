package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a follower takes, confirms, cuts and heeds. */
class AcceptorTest extends OneMember {
    private static final Ballot LED = new Ballot(1, B);
    private static final Ballot LATER = new Ballot(2, C);
    private static final NodeId D = new NodeId(0, 4);

    private static LogEntry members(long lsn, NodeId... nodes) {
        List<Member> members = Stream.of(nodes).map(OneMember::storing).toList();
        return new LogEntry(
                lsn, LED, LogEntry.Kind.CONFIGURATION, Configuration.first(members).encode());
    }

    private void receiveLog(long committedLsn, LogEntry... entries) {
        member.receive(
                B,
                new GroupMessage.Accept(
                        LED, 0, Ballot.NONE, List.of(entries), committedLsn, committedLsn, 1));
    }

    @Test
    void aSyncConfirmsNothingThatWasWrittenAfterIt() {
        member.group.onMessage(B, accept(LED, 0, Ballot.NONE, 0, LED), now);
        long synced = member.records;
        member.group.onMessage(B, accept(LED, 1, LED, 0, LED), now);

        member.group.onPersisted(synced, now);

        assertThat(member.takeSent(B, GroupMessage.Accepted.class))
                .extracting(GroupMessage.Accepted::lsn)
                .containsExactly(1L);
    }

    @Test
    void nothingIsTakenOnTopOfAnotherBallotsEntryAndAllOfThatBallotIsAskedFor() {
        Ballot other = new Ballot(1, C);
        member.receive(C, accept(other, 0, Ballot.NONE, 1, LED, LED, other, other));

        member.receive(C, accept(LATER, 4, LATER, 0, LATER));
        assertThat(member.takeSent(C, GroupMessage.Behind.class))
                .containsExactly(new GroupMessage.Behind(LATER, 3, 0));

        member.receive(C, accept(LATER, 2, LATER, 0, LATER));
        assertThat(member.takeSent(C, GroupMessage.Behind.class))
                .as("but nothing that is committed")
                .containsExactly(new GroupMessage.Behind(LATER, 2, 0));
    }

    @Test
    void aTailOfAnEarlierBallotIsNotConfirmedToTheNextLeader() {
        member.receive(B, accept(LED, 0, Ballot.NONE, 1, LED, LED, LED));
        member.receive(C, accept(LATER, 3, LATER, 1));

        member.group.onFlushed(1);

        assertThat(member.takeSent(C, GroupMessage.Accepted.class))
                .extracting(GroupMessage.Accepted::lsn)
                .containsExactly(1L);
    }

    @Test
    void aLateMessageTakesNothingAway() {
        member.receive(B, accept(LED, 0, Ballot.NONE, 0, LED, LED, LED));

        member.receive(B, accept(LED, 0, Ballot.NONE, 0, LED));

        assertThat(member.disk.lastLsn()).isEqualTo(3);
    }

    @Test
    void entriesThatWereCutAreConfirmedAgain() {
        member.group.onSnapshotInstalled(2, LED, FIRST);

        member.receive(B, accept(LED, 0, Ballot.NONE, 0, LED, LED, LED));

        assertThat(member.takeSent(B, GroupMessage.Accepted.class))
                .last()
                .matches(accepted -> accepted.lsn() == 3 && accepted.flushedLsn() == 2);
    }

    @Test
    void whatTheStoreHoldsIsNotAppliedAgainAfterARestart() {
        GroupRecord log = new GroupRecord.Appended(accept(LED, 0, LED, 0, LED, LED, LED).entries());
        member = new MemberA(true, 0, List.of(log), Limits.DEFAULT);
        member.group.startFrom(2, LED, FIRST);

        member.receive(B, accept(LED, 3, LED, 3));

        assertThat(member.committed).containsExactly(3L);
        assertThat(member.disk.entries(1, 2)).extracting(LogEntry::lsn).containsExactly(2L);
    }

    @Test
    void aLogThatIsCutWholeStillEndsInItsBallot() {
        receiveLog(1, members(1, A, B, C));
        member.group.onFlushed(1);

        member.receive(C, new GroupMessage.Prepare(LATER, 0));

        assertThat(member.takeSent(C, GroupMessage.Promise.class))
                .containsExactly(new GroupMessage.Promise(LATER, 1, LED, 1));
    }

    @Test
    void withoutAStoreNothingIsCutThatIsNotKnownToBeCommitted() {
        member.group.loseStore();
        member.receive(B, accept(LED, 0, Ballot.NONE, 0, LED, LED, LED));

        member.receive(C, new GroupMessage.Accept(LATER, 1, LED, List.of(), 3, 3, 1));

        assertThat(member.group.baseLsn()).isOne();
    }

    @Test
    void whatThePortHoldsBackIsCutOnceItLetsGo() {
        member.cutLsnMax = 1;
        receiveLog(2, members(1, A, B, C), members(2, A, B, D));
        member.group.onFlushed(2);
        assertThat(member.group.baseLsn()).isOne();
        assertThat(member.group.baseMembers()).isEqualTo(MEMBERS);

        member.cutLsnMax = 2;
        member.group.onTick(now, true);
        assertThat(member.group.baseLsn()).isEqualTo(2);
    }

    @Test
    void membersOfAnEntryThatStaysOutlastThoseThatGo() {
        receiveLog(0, members(1, A, C, D), members(2, A, B, D));

        member.receive(C, accept(LATER, 1, LED, 0, LATER));

        assertThat(member.group.configuration().lsn()).isOne();
    }

    @Test
    void aRemovalIsReportedOnlyOnceItIsCommittedAndToNoMember() {
        receiveLog(0, members(1, A, B, D));
        member.receive(C, new GroupMessage.PreVote(LED));
        assertThat(member.takeSent(C, GroupMessage.Removed.class)).isEmpty();

        member.receive(B, accept(LED, 1, LED, 1));
        member.receive(D, new GroupMessage.PreVote(LED));
        assertThat(member.takeSent(D, GroupMessage.Removed.class)).isEmpty();
        member.receive(C, new GroupMessage.PreVote(LED));
        assertThat(member.takeSent(C, GroupMessage.Removed.class)).hasSize(1);
    }

    @Test
    void theEntryThatNamesAMemberDoesNotRemoveIt() {
        receiveLog(0, members(1, A, B, D));

        member.receive(B, new GroupMessage.Removed(LED, 1));

        assertThat(member.removals).isZero();
    }

    @Test
    void whoIsRemovedWhileItJoinsRemembersWhatItsPredecessorHeld() {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.join(LED, 9, now);

        member.receive(B, new GroupMessage.Removed(LED, 5));

        assertThat(member.removedAtLsn).isEqualTo(9);

        member.receive(B, new GroupMessage.Removed(LED, 12));
        assertThat(member.removedAtLsn).isEqualTo(12);
    }

    @Test
    void aBallotBelowThePromiseIsRefused() {
        member.receive(C, new GroupMessage.Prepare(LATER, 0));

        member.receive(B, new GroupMessage.Prepare(LED, 0));

        assertThat(member.takeSent(B, GroupMessage.Refusal.class))
                .containsExactly(new GroupMessage.Refusal(LED, LATER, false));
    }

    @Test
    void aLeaderIsHeardForALeaseAndInItsOwnRunOnly() {
        member.receive(B, accept(LED, 1));
        member.receive(B, heartbeat(1, 1, 0));
        member.receive(C, new GroupMessage.Resigned(new Ballot(0, C)));
        assertThat(member.group.reachesLeader(now)).isTrue();
        assertThat(member.group.reachesLeader(now + TIMING.leaseNanos())).isFalse();

        member.receive(B, heartbeat(2, 1, 0));
        assertThat(member.group.reachesLeader(now)).isFalse();
    }

    @Test
    void aMessageThatALeadershipTransferHasOvertakenBringsNoLeaderBack() {
        member.receive(B, accept(LED, 1));
        member.receive(B, new GroupMessage.LeadershipTransfer(LED, List.of(A, C)));

        member.receive(B, accept(LED, 1));

        assertThat(member.group.leaderBallot()).isEqualTo(Ballot.NONE);
    }

    @Test
    void membersThatAreAbsentMakeNoQuorum() {
        Configuration oneAbsent =
                Configuration.first(
                        List.of(
                                storing(A),
                                storing(B),
                                new Member(C, Member.Role.ABSENT),
                                new Member(D, Member.Role.LOG)));

        assertThat(oneAbsent.isQuorum(List.of(A, C))).isFalse();
        assertThat(oneAbsent.isQuorum(List.of(A, D))).isTrue();
    }

    @Test
    void everyLeaderIsNotifiedOfAStoreThatIsLost() {
        member.receive(B, accept(LED, 1));
        member.group.loseStore();
        assertThat(member.takeSent(B, GroupMessage.StoreEmpty.class)).hasSize(1);

        member.receive(C, accept(LATER, 1));
        assertThat(member.takeSent(C, GroupMessage.StoreEmpty.class)).hasSize(1);
    }

    @Test
    void whereAnEarlierLeaderLetTheLogBeCutHoldsNoLonger() {
        receiveLog(1, members(1, A, B, C));
        member.receive(C, accept(LATER, 1));

        member.group.onFlushed(1);

        assertThat(member.group.baseLsn()).isZero();
    }

    @Test
    void aRemovalInALaterBallotHoldsThoughTheOwnLogIsLonger() {
        receiveLog(0, members(1, A, B, C), members(2, A, B, D));

        member.receive(C, new GroupMessage.Removed(LATER, 1));

        assertThat(member.removals).isOne();
    }

    @Test
    void aGrantBindsFromTheFirstMessageOfAReplicaThatHasJustBegun() {
        member = new MemberA(false, now, List.of(), Limits.DEFAULT);
        member.receive(B, accept(LED, 1));
        member.receive(B, heartbeat(1, 1, 0));

        member.receive(C, new GroupMessage.Prepare(LATER, 0));

        assertThat(member.takeSent(C, GroupMessage.Promise.class)).isEmpty();
    }

    @Test
    void aLeaderThatDoesNotAnswerIsNoSourceOfFreshReads() {
        member.receive(B, accept(LED, 1));
        member.receive(B, heartbeat(1, 1, 0));
        assertThat(member.group.isConnectedToLeader(now)).isFalse();

        for (long end = now + 3 * TIMING.leaseNanos(); now < end; ) {
            renewedBy(B, 1);
        }
        assertThat(member.group.isConnectedToLeader(now)).isTrue();
    }
}
