package dev.stator.server.startup.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FailureDetectorTest {
    private static final NodeId NODE = new NodeId(0, 1);

    private final List<NodeId> lost = new ArrayList<>();
    private int failovers;
    private long nanos;
    private final FailureDetector nodes = new FailureDetector(lost::add, () -> failovers++);

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            nanos += TimeUnit.MILLISECONDS.toNanos(FailureDetector.TICK_MILLIS);
            nodes.tick(nanos);
        }
    }

    @Test
    void aNodeIsUnresponsiveUntilItIsReachableAgain() {
        nodes.onContact(NODE);
        pass(FailureDetector.TICKS_UNTIL_UNRESPONSIVE - 1);
        assertThat(nodes.isUnresponsive(NODE)).isFalse();
        pass(1);
        assertThat(nodes.isUnresponsive(NODE)).isTrue();
        nodes.onContact(NODE);
        assertThat(nodes.isUnresponsive(NODE)).isFalse();
    }

    @Test
    void pendingCallsEndOnceEachTimeANodeBecomesUnresponsive() {
        nodes.onContact(NODE);
        pass(FailureDetector.TICKS_UNTIL_DOWN - 1);
        assertThat(lost).isEmpty();
        pass(10);
        assertThat(lost).containsExactly(NODE);
        nodes.onContact(NODE);
        pass(FailureDetector.TICKS_UNTIL_DOWN);
        assertThat(lost).containsExactly(NODE, NODE);
        assertThat(failovers).isEqualTo(2);
    }

    @Test
    void aPauseOfThisNodeIsAFailoverAndLosesNoOther() {
        nodes.onContact(NODE);
        pass(2);
        nanos += TimeUnit.SECONDS.toNanos(2);
        pass(2);
        assertThat(failovers).isEqualTo(1);
        assertThat(lost).isEmpty();
    }

    @Test
    void aNodeThatWasNeverHeardIsLeftToItsConnection() {
        pass(100);
        assertThat(nodes.isUnresponsive(NODE)).isFalse();
        assertThat(lost).isEmpty();
    }
}
