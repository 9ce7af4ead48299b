package dev.stator.server.startup.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SilentNodesTest {
    private static final NodeId NODE = new NodeId(0, 1);

    private final List<NodeId> lost = new ArrayList<>();
    private int failovers;
    private long nanos;
    private final SilentNodes nodes = new SilentNodes(lost::add, () -> failovers++);

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            nanos += TimeUnit.MILLISECONDS.toNanos(SilentNodes.TICK_MILLIS);
            nodes.tick(nanos);
        }
    }

    @Test
    void aNodeIsSilentUntilItIsHeardAgain() {
        nodes.heard(NODE);
        pass(SilentNodes.TICKS_UNTIL_SILENT - 1);
        assertThat(nodes.isSilent(NODE)).isFalse();
        pass(1);
        assertThat(nodes.isSilent(NODE)).isTrue();
        nodes.heard(NODE);
        assertThat(nodes.isSilent(NODE)).isFalse();
    }

    @Test
    void eachSilenceEndsWhatTheNodeWasAskedOnce() {
        nodes.heard(NODE);
        pass(SilentNodes.TICKS_UNTIL_LOST - 1);
        assertThat(lost).isEmpty();
        pass(10);
        assertThat(lost).containsExactly(NODE);
        nodes.heard(NODE);
        pass(SilentNodes.TICKS_UNTIL_LOST);
        assertThat(lost).containsExactly(NODE, NODE);
        assertThat(failovers).isEqualTo(2);
    }

    @Test
    void aPauseOfThisNodeIsAFailoverAndLosesNoOther() {
        nodes.heard(NODE);
        pass(2);
        nanos += TimeUnit.SECONDS.toNanos(2);
        pass(2);
        assertThat(failovers).isEqualTo(1);
        assertThat(lost).isEmpty();
    }

    @Test
    void aNodeThatWasNeverHeardIsLeftToItsConnection() {
        pass(100);
        assertThat(nodes.isSilent(NODE)).isFalse();
        assertThat(lost).isEmpty();
    }
}
