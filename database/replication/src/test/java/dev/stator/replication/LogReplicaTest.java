package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Members that have the log and no items, and those that are down. */
class LogReplicaTest extends OneMember {
    private static final NodeId D = new NodeId(0, 4);

    private static Member as(NodeId node, Member.Role role) {
        return new Member(node, role);
    }

    private void leadsWith(Member... members) {
        leadsWith(Limits.DEFAULT, members);
    }

    private void leadsWith(Limits limits, Member... members) {
        member = new MemberA(false, 0, List.of(), limits);
        member.group.startFrom(0, Ballot.NONE, Configuration.first(List.of(members)));
        lead();
    }

    /** Whatever it has in its store: others do not ask it for items, nor send it any. */
    @Test
    void oneThatReachesNoLeaderStartsNoElection() {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        List<Member> members = List.of(as(A, Member.Role.LOG), storing(B), storing(C));
        member.group.startFrom(0, Ballot.NONE, Configuration.first(members));
        for (int waited = 0; waited < 100; waited++) {
            now += TIMING.heartbeatNanos();
            member.leases.link(B).onContact(1, now);
            member.group.onTick(now, true);
        }
        assertThat(member.takeSent(B, GroupMessage.PreVote.class)).isEmpty();
    }

    /** It needs no items, and copies of those take long. */
    @Test
    void oneThatLagsIsGivenALaterLogAndNoItems() {
        leadsWith(storing(A), storing(B), as(C, Member.Role.LOG));
        Ballot ballot = member.group.leaderBallot();
        member.group.propose(new byte[100]);
        member.group.flush(now);
        member.group.onPersisted(member.records, now);
        member.receive(B, new GroupMessage.Accepted(ballot, 2, 2, 2, 0));
        member.group.onFlushed(2);
        member.group.forceTruncation(now);
        assertThat(member.group.baseLsn()).isEqualTo(2);
        member.receive(C, new GroupMessage.Behind(ballot, 1, 0));
        assertThat(member.snapshotsNeeded).isZero();
        assertThat(member.takeSent(C, GroupMessage.LogStart.class)).hasSize(1);
    }

    /** Two stores have what is cut, though not its own. */
    @Test
    void oneWithoutItemsCutsItsLogWhereTheLeaderSays() {
        Ballot led = new Ballot(1, B);
        member.receive(B, accept(led, 0, Ballot.NONE, 3, led, led, led));
        member.group.loseStore();
        member.receive(B, new GroupMessage.Accept(led, 3, led, List.of(), 3, 2, 1));
        assertThat(member.group.baseLsn()).isEqualTo(2);
        assertThat(member.group.isRebuiltBy(1)).as("by a snapshot from before").isFalse();
        assertThat(member.group.isRebuiltBy(2)).isTrue();
    }

    /** A former replica of its node may have helped to commit up to there. */
    @Test
    void aLogBeginsNowhereBelowWhatItsMemberMustKnow() {
        leadsWith(storing(A), storing(B), as(C, Member.Role.LOG));
        Ballot ballot = member.group.leaderBallot();
        GroupMessage asking = new GroupMessage.Behind(ballot, GroupMessage.Behind.NO_LOG, 1);
        member.receive(C, asking);
        assertThat(member.takeSent(C, GroupMessage.LogStart.class)).as("not committed").isEmpty();
        member.receive(B, confirmed(ballot, 1));
        member.receive(C, asking);
        assertThat(member.takeSent(C, GroupMessage.LogStart.class))
                .singleElement()
                .matches(start -> start.lsn() == 1);

        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.join(Ballot.NONE, 5, now);
        Ballot led = new Ballot(1, B);
        member.receive(B, accept(led, 1));
        member.receive(B, new GroupMessage.LogStart(led, 4, led, FIRST));
        assertThat(member.records).isZero();
        member.receive(B, new GroupMessage.LogStart(led, 5, led, FIRST));
        assertThat(member.group.baseLsn()).isEqualTo(5);
    }

    @Test
    void oneThatIsToHaveTheItemsGetsThemFirst() {
        now = -1_000 * TIMING.leaseNanos(); // As the clocks of some machines show it.
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        leadsWith(storing(A), storing(B), as(C, Member.Role.LOG));
        Ballot ballot = member.group.leaderBallot();
        member.receive(B, confirmed(ballot, 1));
        member.receive(C, confirmed(ballot, 1));
        for (int i = 0; i < 3; i++) {
            now += TIMING.retransmitNanos();
            member.leases.link(C).onContact(1, now);
            member.group.changeMembers(MEMBERS, now);
            member.group.onTick(now, true);
        }
        assertThat(member.snapshotsNeeded).isPositive();
        assertThat(member.group.configuration().lsn()).as("unchanged").isZero();
        member.receive(C, new GroupMessage.Accepted(ballot, 1, 1, 1, 0));
        member.group.changeMembers(MEMBERS, now);
        assertThat(member.group.configuration().successors()).isEqualTo(MEMBERS);
    }

    /** Else it would be offered one for ever, and the log kept for it. */
    @Test
    void oneThatHasGotItsItemsNeedsNoSnapshot() {
        Ballot ballot = lead();
        member.receive(B, confirmed(ballot, 1));
        member.receive(B, new GroupMessage.StoreEmpty(ballot));
        member.receive(B, confirmed(ballot, 1));
        assertThat(member.group.needsSnapshot(B)).isTrue();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 1, 0));
        assertThat(member.group.needsSnapshot(B)).isFalse();
    }

    /** The word of the leader may come late, or twice. */
    @Test
    void aLaterLogTakesNothingBackThatWasConfirmed() {
        Ballot led = new Ballot(1, B);
        member.receive(B, accept(led, 0, Ballot.NONE, 0, led, led, led));
        member.receive(B, new GroupMessage.LogStart(led, 2, led, FIRST));
        assertThat(member.group.baseLsn()).isEqualTo(2);
        assertThat(member.group.lastLsn()).isEqualTo(3);
        member.receive(B, new GroupMessage.LogStart(led, 1, led, FIRST));
        member.receive(B, new GroupMessage.LogStart(new Ballot(0, C), 9, led, FIRST));
        assertThat(member.disk.baseLsn()).isEqualTo(2);
        assertThat(member.disk.lastLsn()).isEqualTo(3);
    }

    /** Else no member could come back without its disk while another one is down. */
    @Test
    void whoIsAwaitedNeedNotConfirmThatAnotherMemberComesBack() {
        leadsWith(storing(A), storing(B), as(C, Member.Role.LOG), as(D, Member.Role.ABSENT));
        Ballot ballot = member.group.leaderBallot();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        member.receive(C, new GroupMessage.LogLost(ballot, 9));
        now += TIMING.leaseNanos();
        renewedBy(B, 1);
        renewedBy(B, 1);
        member.receive(C, new GroupMessage.LogLost(ballot, 9));
        assertThat(member.takeSent(C, GroupMessage.Readmission.class)).hasSize(1);
    }

    /** What one store has alone cannot be cut, so it must not grow for ever. */
    @Test
    void writersAreSlowedDownWhereTheLeaderHasTheOnlyStore() {
        int bound = 20_000;
        leadsWith(
                new Limits(16, 1 << 20, 100, 1 << 20, bound / 10, bound, 1 << 20, 1 << 10),
                storing(A),
                storing(B),
                as(C, Member.Role.LOG));
        Ballot ballot = member.group.leaderBallot();
        long end = now + TimeUnit.MINUTES.toNanos(5);
        long written = 0;
        long wakeAtNanos = now;
        while (now < end) {
            OptionalLong taken = member.group.propose(new byte[100]);
            if (taken.isPresent()) {
                written = taken.getAsLong();
                member.group.flush(now);
                member.group.onPersisted(member.records, now);
                member.group.onFlushed(written);
                member.receive(C, new GroupMessage.Accepted(ballot, written, written, 0, 0));
                wakeAtNanos = now;
            }
            now += TIMING.heartbeatNanos();
            if (now >= wakeAtNanos) { // A group that sleeps lets nobody write more.
                long idleNanos = member.group.onTick(now, true);
                wakeAtNanos = idleNanos == ReplicationGroup.IDLE ? end : now + idleNanos;
            }
        }
        assertThat(member.group.logSizeBytes()).isBetween(bound * 3L / 4, (long) bound);

        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, written, written, written, 1));
        member.group.onTick(now, true);
        assertThat(member.group.propose(new byte[1])).as("the log is short again").isPresent();
    }
}
