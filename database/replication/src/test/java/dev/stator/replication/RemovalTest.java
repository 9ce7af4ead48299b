package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a former member is notified of, and when it believes that. */
class RemovalTest extends OneMember {
    private static final NodeId NON_MEMBER = new NodeId(0, 4);

    /** The members themselves may be older than others that it holds and nobody committed. */
    @Test
    void aNonMemberIsNotifiedOfTheLastCommittedEntry() {
        Ballot ballot = lead();
        member.group.propose(new byte[1]);
        member.group.flush(now);
        member.group.onPersisted(member.records, now);
        member.receive(B, confirmed(ballot, 2));
        member.group.notifyRemoved(NON_MEMBER);
        assertThat(member.takeSent(NON_MEMBER, GroupMessage.Removed.class))
                .containsExactly(new GroupMessage.Removed(ballot, 2));
    }

    private List<NodeId> asked() {
        List<NodeId> asked =
                member.sent.stream()
                        .filter(sent -> sent.message() instanceof GroupMessage.PreVote)
                        .map(Sent::to)
                        .toList();
        member.sent.clear();
        return asked;
    }

    /** Who leads now may never have heard of it. */
    @Test
    void whoIsSentNothingForLongAsksWhetherItIsAMember() {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.join(Ballot.NONE, 5, now);
        now += TIMING.stallNanos() - 1;
        member.group.onTick(now, true);
        assertThat(asked()).isEmpty();
        now++;
        member.group.onTick(now, true);
        assertThat(asked()).contains(B, C);
        member.group.onTick(now, true);
        assertThat(asked()).as("at once again").isEmpty();

        member.receive(C, accept(new Ballot(1, C), 1));
        now += TIMING.stallNanos();
        member.receive(C, heartbeat(1, 1, 0));
        member.group.onTick(now, true);
        assertThat(asked()).as("its leader knows").containsExactly(C);
    }

    @Test
    void whoHoldsMembersThatWereNeverCommittedHeedsALaterBallotOnly() {
        Ballot led = new Ballot(2, B);
        LogEntry joint =
                new LogEntry(1, led, LogEntry.Kind.CONFIGURATION, FIRST.encodeJoint(MEMBERS));
        member.receive(B, new GroupMessage.Accept(led, 0, Ballot.NONE, List.of(joint), 0, 0, 1));
        member.receive(C, new GroupMessage.Removed(new Ballot(1, C), 5));
        assertThat(member.removals).isZero();
        member.receive(C, new GroupMessage.Removed(new Ballot(3, C), 5));
        assertThat(member.removals).isOne();
    }
}
