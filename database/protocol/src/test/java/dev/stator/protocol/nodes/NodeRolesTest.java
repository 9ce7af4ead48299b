package dev.stator.protocol.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.tables.SampleTables;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeRolesTest {
    private static final NodeRoles ROUTER = NodeRoles.of(NodeRole.ROUTER);
    private static final NodeRoles STORAGE = NodeRoles.of(NodeRole.STORAGE);
    private static final NodeRoles LOG = NodeRoles.of(NodeRole.LOG);

    @Test
    void whoStoresItemsHostsLogsAnyway() {
        assertThat(NodeRoles.of(NodeRole.LOG, NodeRole.STORAGE, NodeRole.LOG)).isEqualTo(STORAGE);
        assertThat(LOG.hostReplicas()).isTrue();
        assertThat(ROUTER.hostReplicas()).isFalse();
    }

    @Test
    void everyCombinationComesBackFromItsCode() {
        int read = 0;
        for (int code = 0; code < 256; code++) {
            try {
                assertThat(NodeRoles.ofCode(code).code()).isEqualTo(code);
                read++;
            } catch (MalformedEncodingException e) {
                assertThat(e).hasMessageContaining("roles");
            }
        }
        // Three that may be there or not, and LOG where STORAGE is not; but not none at all.
        assertThat(read).isEqualTo(4 + 4 + 4 - 1);
        assertThat(NodeRoles.ALL.code()).isZero();
    }

    @Test
    void aListOfNodesKeepsTheirRoles() {
        NodeList nodes =
                new NodeList(
                        7,
                        List.of(
                                SampleTables.NODES.get(0).as(LOG).withDraining(true),
                                SampleTables.NODES.get(1),
                                SampleTables.NODES.get(2).as(ROUTER)));
        assertThat(NodeList.decode(nodes.encode())).isEqualTo(nodes);
    }

    @Test
    void replicasStayWhereTheyCan() {
        assertThat(NodeRoles.ALL.loseReplicasAs(STORAGE)).isFalse();
        assertThat(LOG.loseReplicasAs(STORAGE)).isFalse();
        assertThat(ROUTER.loseReplicasAs(LOG)).isFalse();
        assertThat(STORAGE.loseReplicasAs(LOG)).isTrue();
        assertThat(LOG.loseReplicasAs(ROUTER)).isTrue();
    }

    @Test
    void aClusterNeedsOneOfEachButNoLogs() {
        assertThat(NodeRoles.missingAmong(List.of(ROUTER, LOG)))
                .containsExactly(NodeRole.MEMDS, NodeRole.STORAGE);
        assertThat(NodeRoles.missingAmong(List.of(NodeRoles.ALL))).isEmpty();
        assertThatThrownBy(NodeRoles::of).isInstanceOf(IllegalArgumentException.class);
    }
}
