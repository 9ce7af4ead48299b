package dev.stator.protocol.relay;

import static dev.stator.protocol.relay.PeerPath.SLOW_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.NodeId;
import org.junit.jupiter.api.Test;

/** Paths whose answers all arrive, but late. */
class PeerPathTest {
    private static final NodeId RELAY = new NodeId(0, 1);

    private final PeerPath path = new PeerPath();
    private long tick;

    private void answerAfter(int directTicks, int relayedTicks) {
        for (int i = 0; i < 2 * PeerPath.STEADY_TICKS; i++) {
            tick++;
            path.heartbeatAnswered(directTicks < SLOW_TICKS, tick);
            if (path.probes(tick)) {
                path.probeAnswered(null, tick - directTicks, tick);
                path.probeAnswered(RELAY, tick - relayedTicks, tick);
            }
            path.answered(RELAY, tick); // The other end's calls, of any age.
            path.choose(tick);
        }
    }

    @Test
    void aSlowLinkIsAvoidedUntilItAnswersInTime() {
        answerAfter(SLOW_TICKS, 0);
        assertThat(path.relay()).isEqualTo(RELAY);
        assertThat(path.acceptsRelayed(tick)).isTrue();

        answerAfter(SLOW_TICKS - 1, 0);
        assertThat(path.isDirect()).isTrue();
        assertThat(path.probes(tick)).isFalse();
    }

    @Test
    void aSlowLinkIsUsedIfTheRelayIsSlowToo() {
        answerAfter(SLOW_TICKS, SLOW_TICKS);

        assertThat(path.isDirect()).isTrue();
    }

    @Test
    void aSlowRelayIsUsedUntilAFastOneAnswers() {
        NodeId other = new NodeId(0, 2);
        tick = SLOW_TICKS;
        path.probeAnswered(RELAY, 0, tick);
        path.probeAnswered(other, 0, tick);
        path.choose(tick);
        assertThat(path.relay()).isEqualTo(RELAY);

        path.probeAnswered(other, tick, tick);
        path.choose(tick);
        assertThat(path.relay()).isEqualTo(other);
    }

    @Test
    void afterALongOutageOnlyAProbeOfThisIncarnationEndsTheRelaying() {
        tick = SLOW_TICKS;
        path.answered(RELAY, tick);
        path.choose(tick);

        path.heartbeatAnswered(true, tick);
        assertThat(path.choose(tick)).isFalse();
        path.probeAnswered(null, tick + 1, tick);
        assertThat(path.choose(tick)).isFalse();
        path.probeAnswered(null, tick, tick);
        assertThat(path.choose(tick)).isTrue();
        assertThat(path.isDirect()).isTrue();
    }
}
