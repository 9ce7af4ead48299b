package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that has lost its log, and with it its votes, and how its leader takes it back. */
class LostLogTest extends OneMember {
    private static final Ballot LED_BY_B = new Ballot(1, B);

    /** A is in its second run. */
    private static final long RUN = 2;

    private void loseLog() {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.loseLog();
        now += 2 * TIMING.leaseNanos();
    }

    private void readmittedFrom(long lsn) {
        member.receive(B, accept(LED_BY_B, 1));
        member.receive(B, new GroupMessage.Readmission(LED_BY_B, RUN, lsn));
    }

    // ---- The member

    @Test
    void whoHasLostItsLogNeitherPromisesNorAccepts() {
        loseLog();
        member.receive(C, new GroupMessage.PreVote(Ballot.NONE));
        member.receive(C, new GroupMessage.Prepare(new Ballot(1, C), 0));
        assertThat(member.sent).isEmpty();

        member.receive(B, accept(LED_BY_B, 0, Ballot.NONE, 0, LED_BY_B));
        assertThat(member.sent)
                .extracting(Sent::message)
                .containsExactly(new GroupMessage.LogLost(LED_BY_B, RUN));
        assertThat(member.records).as("of which a restart would make a member").isZero();
        assertThat(member.group.lastLsn()).isZero();
    }

    @Test
    void onlyASnapshotThatReachesFarEnoughMakesItAMember() {
        loseLog();
        readmittedFrom(5);
        assertThat(member.takeSent(B, GroupMessage.Behind.class))
                .containsExactly(new GroupMessage.Behind(LED_BY_B, GroupMessage.Behind.NO_LOG, 5));
        assertThat(member.group.isRebuiltBy(4)).isFalse();
        assertThat(member.group.isRebuiltBy(5)).isTrue();

        member.group.onSnapshotInstalled(5, LED_BY_B, FIRST);
        member.group.onPersisted(member.records, now);
        assertThat(member.disk.promised()).isEqualTo(LED_BY_B);
        member.receive(C, new GroupMessage.Prepare(new Ballot(2, C), 5));
        assertThat(member.takeSent(C, GroupMessage.Promise.class))
                .containsExactly(new GroupMessage.Promise(new Ballot(2, C), 5, LED_BY_B, 5));
    }

    @Test
    void theWordOfALeaderIsWorthNothingUnderTheNextOne() {
        loseLog();
        readmittedFrom(5);
        Ballot next = new Ballot(2, C);
        member.sent.clear();
        member.receive(C, accept(next, 1));
        assertThat(member.takeSent(C, GroupMessage.LogLost.class)).hasSize(1);
        assertThat(member.group.isRebuiltBy(100)).isFalse();
    }

    @Test
    void anAnswerToAnEarlierRunReadmitsNobody() {
        loseLog();
        member.receive(B, accept(LED_BY_B, 1));
        member.receive(B, new GroupMessage.Readmission(LED_BY_B, RUN - 1, 5));
        assertThat(member.group.isRebuiltBy(5)).isFalse();
    }

    @Test
    void whileNoLeaderIsKnownNoSnapshotDoes() {
        loseLog();
        assertThat(member.group.isRebuiltBy(5)).isFalse();
        readmittedFrom(5);
        member.receive(B, new GroupMessage.Resigned(LED_BY_B));
        assertThat(member.group.isRebuiltBy(5)).isFalse();
    }

    /** The leader of an idle group has no other reason to ask. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatItLacksItSaysAgainAndAgain(boolean joins) {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        if (joins) {
            member.group.join(Ballot.NONE, 5, now);
        } else {
            member.group.loseLog();
        }
        member.receive(B, accept(LED_BY_B, 1));
        for (int times = 1; times < 4; times++) {
            member.sent.clear();
            now += TIMING.retransmitNanos();
            member.group.onTick(now, true);
            assertThat(member.sent).hasSize(1);
            member.group.onTick(now, true);
            assertThat(member.sent).as("at once again").hasSize(1);
        }
    }

    @Test
    void whatAnEarlierReplicaOfItsNodeHasPromisedBindsTheNextOne() {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.join(new Ballot(2, C), 5, now);
        member.receive(B, accept(LED_BY_B, 1));
        assertThat(member.takeSent(B, GroupMessage.Refusal.class)).hasSize(1);
    }

    /** It may have granted a lease before, and has forgotten that with the log. */
    @Test
    void whoIsBackWithinALeaseOfItsStartPromisesNobody() {
        member = new MemberA(false, now, List.of(), Limits.DEFAULT);
        member.group.loseLog();
        readmittedFrom(5);
        member.group.onSnapshotInstalled(5, LED_BY_B, FIRST);
        member.receive(C, new GroupMessage.Prepare(new Ballot(2, C), 5));
        assertThat(member.takeSent(C, GroupMessage.Promise.class)).isEmpty();
        now += TIMING.leaseNanos();
        member.receive(C, new GroupMessage.Prepare(new Ballot(2, C), 5));
        assertThat(member.takeSent(C, GroupMessage.Promise.class)).hasSize(1);
    }

    @Test
    void whoHasLostItsLogHeedsItsRemoval() {
        loseLog();
        member.receive(C, new GroupMessage.Removed(new Ballot(1, C), 5));
        assertThat(member.removals).isOne();
    }

    @Test
    void noCheckpointMakesAMemberOfIt() {
        loseLog();

        assertThat(member.group.checkpoint()).isTrue();
        assertThat(member.records).isZero();
    }

    @Test
    void aLateWordOfAnEarlierLeaderDoesNotUndoThatOfThePresentOne() {
        loseLog();
        readmittedFrom(5);

        member.receive(C, new GroupMessage.Readmission(new Ballot(0, C), RUN, 2));

        assertThat(member.group.isRebuiltBy(5)).isTrue();
    }

    // ---- The leader

    private List<GroupMessage.Readmission> afterQuestionOfC(Ballot ballot) {
        member.sent.clear();
        member.receive(C, new GroupMessage.LogLost(ballot, 9));
        return member.takeSent(C, GroupMessage.Readmission.class);
    }

    @Test
    void aLeaderReadmitsAMemberOnceTheOthersHaveConfirmedItSince() {
        Ballot ballot = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        member.group.propose(new byte[1]);
        member.group.flush(now);
        assertThat(afterQuestionOfC(ballot)).isEmpty();
        assertThat(afterQuestionOfC(ballot)).as("B has said nothing since").isEmpty();

        renewedBy(B, 1);
        assertThat(afterQuestionOfC(ballot))
                .as("with what is not committed yet")
                .containsExactly(new GroupMessage.Readmission(ballot, 9, 2));
        assertThat(member.group.snapshotNotBelow(C)).isEqualTo(2);
    }

    /** Else it would be committed though only one member has it. */
    @Test
    void whatAMemberConfirmedBeforeItsLogWasLostCommitsNothing() {
        Ballot ballot = lead();
        member.receive(B, confirmed(ballot, 1));
        member.group.propose(new byte[1]);
        member.group.flush(now); // Its own disk is slow.
        member.group.onMessage(B, confirmed(ballot, 2), now);
        member.group.onMessage(B, new GroupMessage.LogLost(ballot, 9), now);
        member.group.onMessage(C, confirmed(ballot, 2), now);
        assertThat(member.group.committedLsn()).isEqualTo(1);
        member.group.onPersisted(member.records, now);
        assertThat(member.group.committedLsn()).isEqualTo(2);
    }

    @Test
    void whatAMemberHadInALogThatIsLostCountsNoMore() {
        Ballot ballot = lead();
        afterQuestionOfC(ballot);
        member.receive(C, new GroupMessage.Accepted(ballot, 1, 0, 0, 3));
        assertThat(member.group.committedLsn()).isZero();
        member.receive(C, new GroupMessage.Accepted(ballot, 1, 0, 0, 9));
        assertThat(member.group.committedLsn()).as("it is back").isEqualTo(1);
    }

    @Test
    void aMemberThatLosesItsLogOnceMoreIsReadmittedAgain() {
        Ballot ballot = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        afterQuestionOfC(ballot);
        renewedBy(B, 1);
        assertThat(afterQuestionOfC(ballot)).hasSize(1);

        member.receive(C, new GroupMessage.LogLost(ballot, 10));
        member.receive(C, new GroupMessage.LogLost(ballot, 10));
        assertThat(member.takeSent(C, GroupMessage.Readmission.class)).isEmpty();

        renewedBy(B, 1);
        member.receive(C, new GroupMessage.LogLost(ballot, 10));
        assertThat(member.takeSent(C, GroupMessage.Readmission.class))
                .containsExactly(new GroupMessage.Readmission(ballot, 10, 1));
    }

    @Test
    void whatALostStoreIsSaidToHaveFlushedCutsNothing() {
        Ballot ballot = lead();
        member.receive(B, confirmed(ballot, 1));
        afterQuestionOfC(ballot);

        member.receive(C, new GroupMessage.Behind(ballot, 2, 1)); // Of its earlier run.
        member.group.onFlushed(1);
        member.group.forceTruncation(now);

        assertThat(member.group.baseLsn()).isZero();
    }
}
