package dev.stator.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SilentNodesTest {
    private static final NodeId NODE = new NodeId(0, 1);

    private final List<NodeId> lost = new ArrayList<>();
    private final SilentNodes nodes = new SilentNodes(lost::add);

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            nodes.tick();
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
    }

    @Test
    void aNodeThatWasNeverHeardIsLeftToItsConnection() {
        pass(100);
        assertThat(nodes.isSilent(NODE)).isFalse();
        assertThat(lost).isEmpty();
    }
}
