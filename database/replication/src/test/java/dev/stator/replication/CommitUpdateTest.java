package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a follower learns of the last commit if the update that reported it was lost. */
class CommitUpdateTest extends OneMember {
    private static final Ballot LED = new Ballot(1, B);
    private static final long TICK_NANOS = 50 * MILLIS;

    private long heartbeats;

    /** Calls the follower only when it wants to be; returns when it spoke, in milliseconds. */
    private List<Long> askedWithin(long nanos) {
        member.sent.clear();
        List<Long> asked = new ArrayList<>();
        long idleNanos = 0;
        for (long waited = 0; waited < nanos; waited += TICK_NANOS) {
            member.receive(B, heartbeat(1, ++heartbeats, 0));
            if (idleNanos <= 0) {
                idleNanos = member.group.onTick(now, true);
            }
            if (!member.takeSent(B, GroupMessage.Accepted.class).isEmpty()) {
                asked.add(waited / MILLIS);
            }
            now += TICK_NANOS;
            idleNanos -= TICK_NANOS;
        }
        return asked;
    }

    @Test
    void aFollowerThatHearsNoMoreOfAnEntryAsksMoreAndMoreSeldom() {
        member.receive(B, accept(LED, 0, Ballot.NONE, 0, LED));
        assertThat(askedWithin(4 * TIMING.stallNanos()))
                .containsExactly(250L, 500L, 1_000L, 2_000L, 4_000L);
        member.receive(B, accept(LED, 1, LED, 1, LED));
        assertThat(askedWithin(TIMING.leaseNanos())).containsExactly(250L, 500L);
    }

    @Test
    void aFollowerThatKnowsAllToBeCommittedAsksNothing() {
        member.receive(B, accept(LED, 0, Ballot.NONE, 0, LED));
        member.receive(B, accept(LED, 1, LED, 1));
        assertThat(askedWithin(TIMING.stallNanos())).isEmpty();
    }

    /** Returns the ballot in which B holds an entry, and was notified that it is committed. */
    private Ballot commitWithB() {
        Ballot ballot = lead();
        renewedBy(B, 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 0, 0, 1));
        assertThat(member.takeSent(B, GroupMessage.Accept.class).getLast().committedLsn()).isOne();
        return ballot;
    }

    @Test
    void aLeaderResendsTheUpdateToAMemberThatAsks() {
        Ballot ballot = commitWithB();
        member.receive(B, new GroupMessage.Accepted(ballot, 0, 0, 0, 1));
        assertThat(member.takeSent(B, GroupMessage.Accept.class))
                .singleElement()
                .matches(update -> update.entries().isEmpty() && update.committedLsn() == 1);
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        assertThat(member.takeSent(B, GroupMessage.Accept.class)).isEmpty();
    }

    /** Earlier versions do not ask, and nor do log replicas. */
    @Test
    void aLeaderAsksOnlyAfterLongWhetherTheUpdateHasArrived() {
        commitWithB();
        long notifiedNanos = now;
        while (member.takeSent(B, GroupMessage.Accept.class).isEmpty()
                && now - notifiedNanos < 2 * TIMING.stallNanos()) {
            renewedBy(B, 1);
            member.group.onTick(now, true);
        }
        assertThat(now - notifiedNanos).isEqualTo(TIMING.stallNanos());
    }
}
