package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica's store and its log: after a restart, a loss, and a snapshot. */
class ReplicaStoreTest extends OneMember {
    private static final Ballot LED = new Ballot(1, B);

    private void restartWith(GroupRecord record) {
        long longAgo = now - 2 * TIMING.leaseNanos();
        member = new MemberA(true, longAgo, List.of(record), Limits.DEFAULT);
    }

    /** Else logs would be kept for it, and no member could be exchanged, until it flushes again. */
    @Test
    void whatItsStoreHoldsCountsAfterARestart() {
        restartWith(new GroupRecord.Appended(accept(LED, 0, LED, 0, LED, LED, LED).entries()));
        member.group.startFrom(2, LED, FIRST);
        assertThat(member.group.committedLsn()).isEqualTo(2);
        member.receive(B, accept(LED, 3, LED, 0));
        assertThat(member.takeSent(B, GroupMessage.Accepted.class))
                .singleElement()
                .matches(accepted -> accepted.flushedLsn() == 2);
    }

    private void restartWithThreeUnapplied(int storeTakes) {
        restartWith(new GroupRecord.Appended(accept(LED, 0, LED, 0, LED, LED, LED).entries()));
        member.group.startFrom(0, Ballot.NONE, FIRST);
        member.storeTakes = storeTakes;
    }

    @Test
    void whatAStartFindsIsDeliveredAsTheStoreTakesIt() {
        restartWithThreeUnapplied(1);
        member.receive(B, accept(LED, 3, LED, 5, LED, LED));
        assertThat(member.committed).containsExactly(1L);

        member.storeTakes = 4;
        assertThat(member.group.onTick(now, false)).isZero();
        assertThat(member.committed).containsExactly(1L, 2L, 3L, 4L);

        member.storeTakes = 5;
        assertThat(member.group.onTick(now, false)).isPositive();
        member.receive(B, accept(LED, 5, LED, 6, LED));
        assertThat(member.committed).as("it has caught up").endsWith(5L, 6L);
    }

    @Test
    void entriesThatWaitForALostStoreAreCutLikeOthers() {
        restartWithThreeUnapplied(0);
        member.receive(B, accept(LED, 3, LED, 2));
        member.group.loseStore();
        member.receive(B, new GroupMessage.Accept(LED, 3, LED, List.of(), 2, 2, 1));
        member.receive(B, accept(LED, 3, LED, 3));
        assertThat(member.group.baseLsn()).isEqualTo(2);
        assertThat(member.committed).containsExactly(3L);
    }

    @Test
    void aLeadersOwnEntriesNeverWaitForItsStore() {
        restartWithThreeUnapplied(1);
        member.receive(C, accept(new Ballot(2, C), 0, Ballot.NONE, 1, new Ballot(2, C)));
        Ballot own = lead();
        member.receive(B, confirmed(own, 2));
        assertThat(member.committed).containsExactly(1L, 2L);
    }

    /** The next start may find no store. */
    @Test
    void whereItsLogGoesOnAboveItsStoreTheRecordNamesTheMembersOfThatPlace() {
        Configuration later = new Configuration(4, LED, List.of(storing(A), storing(B)), List.of());
        member = new MemberA(true, 0, List.of(), Limits.DEFAULT);
        List<List<Member>> named = new ArrayList<>();
        member.onPersist = record -> named.add(member.group.baseMembers());
        member.group.startFrom(5, LED, later);
        assertThat(named).containsExactly(later.members());
    }

    private void assertThatTheDeposedLeaderIsRefused(Ballot later) {
        member.sent.clear();
        member.receive(B, accept(LED, 5, LED, 0, LED));

        assertThat(member.takeSent(B, GroupMessage.class))
                .containsExactly(new GroupMessage.Refusal(LED, later, false));
        assertThat(member.disk.promised()).isEqualTo(later);
    }

    /** The store may be flushed before the log has the promise. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBallotOfWhatItsStoreHoldsIsPromised(boolean logBeginsThere) {
        Ballot later = new Ballot(2, C);
        restartWith(
                logBeginsThere
                        ? new GroupRecord.Checkpoint(LED, 6, later, List.of())
                        : new GroupRecord.Promised(LED));

        member.group.startFrom(6, later, FIRST);

        assertThatTheDeposedLeaderIsRefused(later);
    }

    @Test
    void theBallotOfASnapshotIsPromised() {
        Ballot later = new Ballot(2, C);
        member.receive(B, accept(LED, 1));
        member.group.loseStore();

        member.group.onSnapshotInstalled(6, later, FIRST);

        assertThatTheDeposedLeaderIsRefused(later);
    }

    @Test
    void withoutItsStoreItGoesOnFromWhereItsLogWasCut() {
        restartWith(new GroupRecord.Checkpoint(LED, 20, LED, List.of()));
        member.group.loseStore();
        assertThat(member.group.committedLsn()).isEqualTo(20);
        member.receive(B, accept(LED, 20, LED, 21, LED));
        assertThat(member.committed).containsExactly(21L);
    }

    /** The group may be idle, and its leader has nothing more to say. */
    @Test
    void whatIsCommittedAboveASnapshotIsAppliedAtOnce() {
        member.receive(B, accept(LED, 0, LED, 3, LED, LED, LED));
        member.group.loseStore();
        member.committed.clear();
        member.group.onSnapshotInstalled(1, LED, FIRST);
        assertThat(member.committed).containsExactly(2L, 3L);
    }

    private long flushedAsReportedWith(GroupMessage.Accept next) {
        member.sent.clear();
        member.receive(B, next);
        return member.takeSent(B, GroupMessage.Accepted.class).getLast().flushedLsn();
    }

    /** The leader lets all cut what two stores have. */
    @Test
    void aStoreThatWasLostIsNotSaidToHaveFlushedAnything() {
        member.receive(B, accept(LED, 0, LED, 1, LED));
        member.group.onFlushed(1);
        assertThat(flushedAsReportedWith(accept(LED, 1, LED, 1, LED))).isEqualTo(1);
        member.group.loseStore();
        assertThat(flushedAsReportedWith(accept(LED, 2, LED, 1, LED))).isZero();
    }

    /** What lies between is in no log any more, so its items are not those of the others. */
    @Test
    void whoIsGivenALaterLogHasNoItems() {
        member.receive(B, accept(LED, 0, LED, 1, LED));
        member.group.onFlushed(1);
        member.receive(B, new GroupMessage.LogStart(LED, 5, LED, FIRST));
        List<LogEntry> next = accept(LED, 5, LED, 0, LED, LED).entries();
        GroupMessage.Accept accept = new GroupMessage.Accept(LED, 5, LED, next, 7, 7, 1);
        assertThat(flushedAsReportedWith(accept)).isZero();
        assertThat(member.group.baseLsn()).as("cut by what others have").isEqualTo(7);
    }

    /** What its own log said of later members was never committed. */
    @Test
    void aSnapshotThatReplacesTheLogBringsTheMembers() {
        LogEntry joint =
                new LogEntry(1, LED, LogEntry.Kind.CONFIGURATION, FIRST.encodeJoint(MEMBERS));
        member.receive(B, new GroupMessage.Accept(LED, 0, LED, List.of(joint), 0, 0, 1));
        member.group.loseStore();
        Configuration later = new Configuration(4, LED, List.of(storing(A), storing(B)), List.of());
        member.group.onSnapshotInstalled(7, new Ballot(2, C), later);
        assertThat(member.group.configuration()).isEqualTo(later);
    }

    /** By its size a log is cut, and is too large for a checkpoint. */
    @Test
    void whatMadeWayForOtherEntriesIsNoPartOfTheLog() {
        Ballot later = new Ballot(2, C);
        member.receive(B, accept(LED, 0, LED, 0, LED, LED, LED));
        member.receive(C, accept(later, 0, LED, 0, later));
        assertThat(member.group.logSizeBytes()).isEqualTo(member.group.entry(1).sizeBytes());
    }

    @Test
    void membersThatMadeWayForOtherEntriesAreNone() {
        Ballot later = new Ballot(2, C);
        LogEntry joint =
                new LogEntry(1, LED, LogEntry.Kind.CONFIGURATION, FIRST.encodeJoint(MEMBERS));
        member.receive(B, new GroupMessage.Accept(LED, 0, LED, List.of(joint), 0, 0, 1));

        member.receive(C, accept(later, 0, LED, 0, later));

        assertThat(member.group.configuration()).isEqualTo(FIRST);
    }

    @Test
    void aLogBeginsWithTheMembersOfItsBase() {
        List<Member> wanted = List.of(storing(A), storing(B), storing(new NodeId(0, 4)));
        LogEntry joint =
                new LogEntry(1, LED, LogEntry.Kind.CONFIGURATION, FIRST.encodeJoint(wanted));
        member.receive(B, new GroupMessage.Accept(LED, 0, LED, List.of(joint), 1, 1, 1));
        assertThat(member.group.baseMembers()).isEqualTo(MEMBERS);

        member.group.onFlushed(1);

        assertThat(member.group.baseMembers()).containsAll(wanted);
    }

    @Test
    void aLateOrderToBeginTheLogAgainCostsNoItems() {
        Ballot later = new Ballot(2, C);
        member.receive(C, accept(later, 0, LED, 2, later, later));

        member.receive(B, new GroupMessage.LogStart(LED, 5, LED, FIRST));
        member.receive(C, new GroupMessage.LogStart(later, 2, later, FIRST));

        assertThat(member.group.baseLsn()).isZero();
    }

    @Test
    void aLogThatIsTooLongForOneRecordIsNotWrittenAgain() {
        LogEntry large = new LogEntry(1, LED, LogEntry.Kind.COMMAND, new byte[25 << 20]);
        restartWith(new GroupRecord.Appended(List.of(large)));

        assertThat(member.group.checkpoint()).isFalse();
        assertThat(member.records).isZero();
    }

    @Test
    void aLogReachesAPositionOnlyInItsBallot() {
        restartWith(new GroupRecord.Appended(accept(LED, 0, LED, 0, LED, LED).entries()));

        assertThat(member.disk.reaches(2, LED)).isTrue();
        assertThat(member.disk.reaches(2, new Ballot(2, C))).isFalse();
        assertThat(member.disk.reaches(3, LED)).isFalse();
    }
}
