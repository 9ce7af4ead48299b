package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how long an election lasts, which requests it retries, and what binds the voters. */
class ElectionTest extends OneMember {
    private void startPreVote() {
        while (!member.group.isCandidate()) {
            renewedBy(B, 1);
            member.group.onTick(now, true);
        }
    }

    /** Answers may take long, and some never come. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anElectionWaitsForAnswersForALease(boolean forPromises) {
        startPreVote();
        if (forPromises) {
            now += TIMING.heartbeatNanos();
            member.receive(B, new GroupMessage.PreVoteAnswer(Ballot.NONE, false));
        }
        now += TIMING.leaseNanos() - 1;
        member.group.onTick(now, true);
        assertThat(member.group.isCandidate()).isTrue();
        now++;
        member.group.onTick(now, true);
        assertThat(member.group.isCandidate()).isFalse();
    }

    private <T extends GroupMessage> List<T> askedAfterAPause(Class<T> kind) {
        member.sent.clear();
        now += TIMING.retransmitNanos();
        member.group.onTick(now, true);
        return member.takeSent(B, kind);
    }

    @Test
    void whatIsNotAnsweredIsAskedAgain() {
        startPreVote();
        assertThat(askedAfterAPause(GroupMessage.PreVote.class)).hasSize(1);
        Ballot ballot = startElection();
        assertThat(askedAfterAPause(GroupMessage.Prepare.class)).hasSize(1);
        member.receive(B, new GroupMessage.Promise(ballot, 2, new Ballot(1, C), 0));
        assertThat(askedAfterAPause(GroupMessage.Fetch.class))
                .containsExactly(new GroupMessage.Fetch(ballot, 1));
    }

    @Test
    void aLongLogMayBeFetchedForLongerThanALease() {
        Ballot ballot = startElection();
        Ballot before = new Ballot(1, C);
        member.receive(B, new GroupMessage.Promise(ballot, 4, before, 0));
        for (long lsn = 1; lsn <= 4; lsn++) {
            now += TIMING.leaseNanos() / 2;
            member.group.onTick(now, true);
            List<LogEntry> next = accept(before, lsn - 1, before, 0, before).entries();
            member.receive(B, new GroupMessage.Fetched(ballot, lsn, next, 4));
        }
        assertThat(member.group.leads()).isTrue();
        assertThat(member.group.entry(4).ballot()).isEqualTo(before);
    }

    @Test
    void theOnlyMemberElectsItself() {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.startFrom(0, Ballot.NONE, Configuration.first(List.of(storing(A))));
        for (int ticks = 0; ticks < 50; ticks++) {
            now += TIMING.heartbeatNanos();
            member.group.onTick(now, true);
            member.group.onPersisted(member.records, now);
        }
        assertThat(member.group.leads()).isTrue();
        assertThat(member.group.committedLsn()).isEqualTo(1);
    }

    /** The first answer may be lost. */
    @Test
    void whoAsksAgainForAPromiseIsAnsweredAgain() {
        member.receive(B, accept(new Ballot(1, B), 1));
        GroupMessage question = new GroupMessage.Prepare(new Ballot(2, C), 0);
        member.receive(C, question);
        member.sent.clear();
        member.receive(C, question);
        assertThat(member.takeSent(C, GroupMessage.Promise.class)).hasSize(1);
    }

    /** Who asks for another ballot leads no more in the one before. */
    @Test
    void aPromiseToTheLeaderItselfEndsItsLease() {
        member.receive(B, accept(new Ballot(1, B), 1));
        member.receive(B, heartbeat(1, 1, 0));
        member.receive(B, new GroupMessage.Prepare(new Ballot(2, B), 0));
        member.receive(C, new GroupMessage.Prepare(new Ballot(3, C), 0));
        assertThat(member.takeSent(C, GroupMessage.Promise.class)).hasSize(1);
    }

    @Test
    void aRepeatedQuestionIsNotAnsweredBeforeThePromiseIsOnDisk() {
        GroupMessage question = new GroupMessage.Prepare(new Ballot(2, C), 0);

        member.group.onMessage(C, question, now);
        member.group.onMessage(C, question, now);

        assertThat(member.sent).isEmpty();
    }

    @Test
    void aShortLogOfALaterBallotIsBetterThanALongOne() {
        Ballot before = new Ballot(1, B);
        member.receive(B, accept(before, 0, Ballot.NONE, 0, before, before, before));
        member.receive(B, new GroupMessage.Resigned(before));

        member.receive(C, new GroupMessage.Promise(startElection(), 1, new Ballot(1, C), 0));

        assertThat(member.takeSent(C, GroupMessage.Fetch.class)).hasSize(1);
    }

    @Test
    void ofOneBallotTheLongerLogIsBetter() {
        Ballot before = new Ballot(1, B);
        member.receive(B, accept(before, 0, Ballot.NONE, 0, before));
        member.receive(B, new GroupMessage.Resigned(before));

        member.receive(C, new GroupMessage.Promise(startElection(), 2, before, 0));

        assertThat(member.takeSent(C, GroupMessage.Fetch.class)).hasSize(1);
    }

    @Test
    void onlyTheAnswerThatIsAwaitedIsAdopted() {
        Ballot ballot = startElection();
        Ballot before = new Ballot(1, C);
        member.receive(B, new GroupMessage.Promise(ballot, 2, before, 0));
        List<LogEntry> log = accept(before, 0, before, 0, before, before).entries();

        member.receive(C, new GroupMessage.Fetched(ballot, 1, log, 2));
        member.receive(B, new GroupMessage.Fetched(before, 1, log, 2));
        member.receive(B, new GroupMessage.Fetched(ballot, 2, log.subList(1, 2), 2));

        assertThat(member.group.lastLsn()).isZero();
    }

    @Test
    void membersThatTheAdoptedLogBringsMustPromiseToo() {
        NodeId d = new NodeId(0, 4);
        Ballot ballot = startElection();
        Ballot before = new Ballot(1, C);
        byte[] joint = FIRST.encodeJoint(List.of(storing(A), storing(C), storing(d)));
        member.receive(B, new GroupMessage.Promise(ballot, 1, before, 0));

        member.receive(
                B,
                new GroupMessage.Fetched(
                        ballot,
                        1,
                        List.of(new LogEntry(1, before, LogEntry.Kind.CONFIGURATION, joint)),
                        1));
        assertThat(member.group.leads()).isFalse();
        assertThat(member.takeSent(d, GroupMessage.Prepare.class)).hasSize(1);

        member.receive(d, new GroupMessage.Promise(ballot, 0, Ballot.NONE, 0));
        assertThat(member.group.leads()).isTrue();
    }

    @Test
    void whatWasAcceptedIsNotConfirmedOnceAnotherBallotIsPromised() {
        Ballot led = new Ballot(1, B);
        member.group.onMessage(B, accept(led, 0, Ballot.NONE, 0, led), now);

        member.receive(C, new GroupMessage.Prepare(new Ballot(2, C), 0));

        assertThat(member.takeSent(B, GroupMessage.Accepted.class)).isEmpty();
    }

    @Test
    void whoMayBeBoundByItsEarlierRunGrantsNothing() {
        member = new MemberA(true, now, List.of(), Limits.DEFAULT);
        member.group.startFrom(0, Ballot.NONE, FIRST);

        member.receive(B, accept(new Ballot(1, B), 1));

        assertThat(member.takeSent(B, GroupMessage.Accepted.class))
                .singleElement()
                .matches(accepted -> accepted.leaseIncarnation() == 0);
    }

    @Test
    void theBestOfAllLogsIsAdoptedThoughAnotherIsLonger() {
        Ballot ballot = startElection();
        member.group.onMessage(B, new GroupMessage.Promise(ballot, 1, new Ballot(1, C), 0), now);

        member.receive(C, new GroupMessage.Promise(ballot, 3, new Ballot(1, B), 0));

        assertThat(member.takeSent(B, GroupMessage.Fetch.class)).hasSize(1);
    }

    @Test
    void anElectionEndsWhereAnotherMemberReachesALeader() {
        startPreVote();

        member.receive(B, new GroupMessage.PreVoteAnswer(new Ballot(1, C), true));

        assertThat(member.group.isCandidate()).isFalse();
        assertThat(member.records).isZero();
    }

    @Test
    void anElectionEndsOnceTooManyHaveRefused() {
        Ballot ballot = startElection();

        member.receive(B, new GroupMessage.Refusal(ballot, Ballot.NONE, true));
        assertThat(member.group.isCandidate()).isTrue();

        member.receive(C, new GroupMessage.Refusal(ballot, Ballot.NONE, true));
        assertThat(member.group.isCandidate()).isFalse();
    }
}
