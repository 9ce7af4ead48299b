package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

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
        member.receive(B, new GroupMessage.Behind(ballot, GroupMessage.Behind.NOWHERE, 0));
        assertThat(link.inFlightBytes).as("it gets a snapshot").isZero();

        assertThat(member.leases.link(C).inFlightBytes).isPositive();
        member.group.resign(now);
        assertThat(member.leases.link(C).inFlightBytes).isZero();
    }
}
