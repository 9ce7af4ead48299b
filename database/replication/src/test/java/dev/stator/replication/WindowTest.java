package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bytes on their way to one node, of all groups together. */
class WindowTest extends OneMember {
    private static final int ENTRY_BYTES =
            Limits.DEFAULT.shortMessageBytes() / 2 - LogEntry.OVERHEAD_BYTES;

    private Ballot leadWithB() {
        Ballot ballot = lead();
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 0, 1));
        member.sent.clear();
        return ballot;
    }

    private void propose(int entries) {
        for (int i = 0; i < entries; i++) {
            assertThat(member.group.propose(new byte[ENTRY_BYTES])).isPresent();
        }
        member.group.flush(now);
    }

    private List<Integer> entriesSentToB() {
        return member.takeSent(B, GroupMessage.Accept.class).stream()
                .map(accept -> accept.entries().size())
                .toList();
    }

    @Test
    void whileOtherGroupsFillItAGroupSendsOneShortMessageAtATime() {
        Ballot ballot = leadWithB();
        member.leases.link(B).inFlightBytes += Limits.DEFAULT.windowBytes();
        propose(10);
        assertThat(entriesSentToB()).containsExactly(2);
        member.receive(B, new GroupMessage.Accepted(ballot, 3, 1, 0, 1));
        assertThat(entriesSentToB()).containsExactly(2);

        member.leases.link(B).inFlightBytes -= Limits.DEFAULT.windowBytes();
        member.receive(B, new GroupMessage.Accepted(ballot, 5, 1, 0, 1));
        assertThat(entriesSentToB()).containsExactly(6);
    }

    @Test
    void whatIsConfirmedOrWillNeverBeLeavesIt() {
        Ballot ballot = leadWithB();
        PeerLink link = member.leases.link(B);
        propose(2);
        assertThat(link.inFlightBytes).isEqualTo(Limits.DEFAULT.shortMessageBytes());
        member.receive(B, new GroupMessage.Accepted(ballot, 3, 1, 0, 1));
        assertThat(link.inFlightBytes).isZero();

        propose(2);
        member.receive(B, new GroupMessage.Behind(ballot, GroupMessage.Behind.NO_LOG, 0));
        assertThat(link.inFlightBytes).as("it gets a snapshot").isZero();

        assertThat(member.leases.link(C).inFlightBytes).isPositive();
        member.group.resign(now);
        assertThat(member.leases.link(C).inFlightBytes).isZero();
    }

    @Test
    void oneLostMessageIsSentAgainOnceUntilThatIsLostAsWell() {
        Ballot ballot = leadWithB();
        renewedBy(B, 1);
        for (int i = 0; i < 4; i++) {
            propose(1);
        }
        member.sent.clear();
        GroupMessage refusal = new GroupMessage.Behind(ballot, 2, 0);

        for (int i = 0; i < 3; i++) {
            member.receive(B, refusal);
        }
        assertThat(entriesSentToB()).containsExactly(4);

        now += TIMING.retransmitNanos();
        renewedBy(B, 1);
        member.group.onTick(now, true);
        assertThat(entriesSentToB()).as("it is asked").containsExactly(0);
        member.receive(B, refusal);
        assertThat(entriesSentToB()).containsExactly(4);
    }

    @Test
    void whatWasSentToAMemberThatIsWantedNoMoreLeavesIt() {
        NodeId d = new NodeId(0, 4);
        Ballot ballot = leadWithB();
        member.group.changeMembers(List.of(storing(A), storing(B), storing(d)), now);
        member.receive(d, new GroupMessage.Behind(ballot, 1, 0));
        assertThat(member.leases.link(d).inFlightBytes).isPositive();

        member.group.changeMembers(MEMBERS, now);

        assertThat(member.leases.link(d).inFlightBytes).isZero();
    }

    @ParameterizedTest
    @CsvSource({"3, 1000000", "100, 3000"})
    void whatIsNotCommittedIsBoundedInEntriesAndInBytes(int entries, long bytes) {
        member =
                new MemberA(
                        new Limits(
                                16, 1 << 20, entries, bytes, 1 << 20, 1 << 20, 1 << 20, 1 << 10));
        leadWithB();
        byte[] payload = new byte[1_000 - LogEntry.OVERHEAD_BYTES];

        for (int i = 0; i < 10; i++) {
            assertThat(member.group.propose(payload).isPresent())
                    .as("entry %d", i)
                    .isEqualTo(i < 3);
        }
    }

    @Test
    void aLongLogIsFetchedInMessagesOfBoundedSize() {
        Ballot led = new Ballot(1, B);
        member = new MemberA(new Limits(16, 1, 100, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 10));
        member.receive(B, accept(led, 0, Ballot.NONE, 0, led, led));
        member.receive(C, new GroupMessage.Prepare(new Ballot(2, C), 0));

        member.receive(C, new GroupMessage.Fetch(new Ballot(2, C), 1));

        assertThat(member.takeSent(C, GroupMessage.Fetched.class))
                .singleElement()
                .matches(part -> part.entries().size() == 1 && part.lastLsn() == 2);
    }

    @Test
    void logsTakeAnEighthOfASmallHeapAndNoMoreOfALargeOne() {
        Limits small = Limits.DEFAULT.within(80 << 20);

        assertThat(List.of(small.catchUpBytes(), small.allLogsBytes())).containsOnly(10L << 20);
        assertThat(small.unsyncedBytes()).isEqualTo((80 << 20) / 32);
        assertThat(Limits.DEFAULT.within(1L << 40)).isEqualTo(Limits.DEFAULT);
    }

    @Test
    void aConfirmationMakesCapacityForWhatItConfirmsOnly() {
        Ballot ballot = leadWithB();
        propose(1);
        propose(1);

        member.receive(B, confirmed(ballot, 2));

        assertThat(member.leases.link(B).inFlightBytes)
                .isEqualTo(ENTRY_BYTES + LogEntry.OVERHEAD_BYTES);
    }
}
