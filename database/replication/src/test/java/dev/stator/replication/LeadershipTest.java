package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What a leader writes, counts and cuts. */
class LeadershipTest extends OneMember {
    private void write() {
        assertThat(member.group.propose(new byte[1])).isPresent();
        member.group.flush(now);
        member.group.onPersisted(member.records, now);
    }

    private Ballot leadWithLease() {
        Ballot ballot = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        assertThat(member.group.holdsLease(now)).isTrue();
        return ballot;
    }

    @Test
    void whatWasProposedIsWrittenAlsoWhereTheLeadershipEndsFirst() {
        lead();
        member.group.propose(new byte[1]);

        member.group.resign(now);

        assertThat(member.disk.lastLsn()).isEqualTo(2);
    }

    @Test
    void aGrantOfAnEarlierRunIsNotRenewedByTheNextOne() {
        leadWithLease();

        renewedBy(B, 2);

        assertThat(member.group.holdsLease(now)).isFalse();
    }

    @Test
    void aMemberThatGrantsNoMoreDoesNotCount() {
        Ballot ballot = leadWithLease();

        member.receive(B, confirmed(ballot, 1));

        assertThat(member.group.holdsLease(now)).isFalse();
    }

    @Test
    void norDoesOneThatHasLostItsLog() {
        Ballot ballot = leadWithLease();

        member.receive(B, new GroupMessage.LogLost(ballot, 9));

        assertThat(member.group.holdsLease(now)).isFalse();
    }

    @Test
    void wordsForAnEarlierBallotAreAnsweredAndChangeNothing() {
        Ballot earlier = lead();
        member.group.resign(now);
        Ballot ballot = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 2, 2, 0, 1));
        member.sent.clear();

        member.receive(B, confirmed(earlier, 1));
        member.receive(B, new GroupMessage.Behind(earlier, GroupMessage.Behind.NO_LOG, 0));
        member.receive(B, new GroupMessage.StoreEmpty(earlier));
        member.receive(B, new GroupMessage.LogLost(earlier, 9));
        member.receive(B, new GroupMessage.Refusal(earlier, ballot, false));
        member.group.onWithdrawn(B, earlier);

        assertThat(member.takeSent(B, GroupMessage.Resigned.class))
                .hasSize(4)
                .containsOnly(new GroupMessage.Resigned(earlier));
        assertThat(member.group.holdsLease(now)).isTrue();
        assertThat(member.snapshotsNeeded).isZero();
    }

    @Test
    void nobodyResignsForAnother() {
        member.receive(B, confirmed(new Ballot(1, C), 1));

        assertThat(member.sent).isEmpty();
    }

    @Test
    void furtherWritesDoNotPutOffTheResignationOfWhoGetsNowhere() {
        leadWithLease();
        long since = now;

        while (now - since < TIMING.stallNanos()) {
            write();
            assertThat(member.group.onTick(now, true)).as("time to the next look").isZero();
            renewedBy(B, 1);
        }
        member.group.onTick(now, true);

        assertThat(member.group.leads()).isFalse();
    }

    @Test
    void theSecondOfThreeStoresDecidesWhatIsCut() {
        Ballot ballot = lead();
        write();
        write();
        member.group.onFlushed(1);
        member.receive(B, new GroupMessage.Accepted(ballot, 3, 3, 3, 0));
        member.receive(C, new GroupMessage.Accepted(ballot, 3, 3, 2, 0));
        member.group.onTick(now, true);
        member.group.onTick(now, true);

        assertThat(member.takeSent(C, GroupMessage.Accept.class).getLast().truncateLsn())
                .isEqualTo(2);
    }

    @Test
    void whatALogReplicaSaysOfAStoreCutsNothing() {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.startFrom(
                0,
                Ballot.NONE,
                Configuration.first(
                        List.of(storing(A), storing(B), new Member(C, Member.Role.LOG))));
        Ballot ballot = lead();
        member.receive(C, new GroupMessage.Accepted(ballot, 1, 1, 1, 0));
        member.group.onFlushed(1);

        member.group.forceTruncation(now);

        assertThat(member.group.baseLsn()).isZero();
    }

    @Test
    void whatAMemberSaysOnceItHasNoStoreCutsNothing() {
        Ballot ballot = lead();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 1, 0));
        member.receive(B, new GroupMessage.Behind(ballot, GroupMessage.Behind.NO_LOG, 1));
        member.group.onFlushed(1);

        member.group.forceTruncation(now);

        assertThat(member.group.baseLsn()).isZero();
        assertThat(member.group.needsSnapshot(B)).isTrue();
    }

    @Test
    void aBacklogIsKeptForTheMemberThatLagsMost() {
        Ballot ballot = lead();
        write();
        member.receive(B, confirmed(ballot, 1));
        member.receive(C, confirmed(ballot, 2));

        assertThat(member.group.neededAboveLsn(now)).isOne();
    }

    @Test
    void aQuestionThatWasOvertakenCostsNoSnapshot() {
        Ballot ballot = lead();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 1, 0));
        member.group.onFlushed(1);
        member.group.forceTruncation(now);

        member.receive(B, new GroupMessage.Behind(ballot, 1, 0));

        assertThat(member.snapshotsNeeded).isZero();
    }

    @Test
    void whoHasAllItemsAndEntriesIsNamedFirstAsSuccessor() {
        Ballot ballot = lead();
        renewedBy(B, 1);
        renewedBy(C, 1);
        member.receive(C, confirmed(ballot, 1));

        member.group.resign(now);

        assertThat(member.takeSent(B, GroupMessage.LeadershipTransfer.class))
                .containsExactly(new GroupMessage.LeadershipTransfer(ballot, List.of(C, B, A)));
    }

    @Test
    void aLeaderThatHearsOfItsRemovalLeadsNoMore() {
        leadWithLease();

        member.receive(C, new GroupMessage.Removed(new Ballot(9, C), 7));

        assertThat(member.group.leads()).isFalse();
    }

    @Test
    void theAnswersOfARunThatHasGrantedNothingReadmitNobody() {
        Ballot ballot = leadWithLease();
        member.receive(C, new GroupMessage.LogLost(ballot, 9));
        renewedBy(B, 2);

        member.receive(C, new GroupMessage.LogLost(ballot, 9));

        assertThat(member.takeSent(C, GroupMessage.Readmission.class)).isEmpty();
    }

    @Test
    void whatAMemberSaysItHasIsNotSentAndWhatItLacksIsProbedFor() {
        Ballot ballot = lead();
        write();
        write();
        member.sent.clear();
        member.receive(C, confirmed(ballot, 2));
        assertThat(member.takeSent(C, GroupMessage.Accept.class))
                .singleElement()
                .matches(sent -> sent.previousLsn() == 2);

        member.receive(C, new GroupMessage.Behind(ballot, 3, 0));
        write();
        assertThat(member.takeSent(C, GroupMessage.Accept.class)).hasSize(1);
    }

    @Test
    void aMemberThatHasLostItsItemsIsOfferedThemAtOnce() {
        Ballot ballot = lead();

        member.receive(C, new GroupMessage.StoreEmpty(ballot));

        assertThat(member.snapshotsNeeded).isOne();
    }
}
