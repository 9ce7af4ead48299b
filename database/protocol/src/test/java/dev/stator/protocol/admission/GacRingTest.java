package dev.stator.protocol.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.TableId;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GacRingTest {
    private static final List<ClusterNode> NODES =
            IntStream.range(0, 6).mapToObj(i -> new ClusterNode(new NodeId(i, 1), "a")).toList();

    @Test
    void tablesSpreadEvenlyAndANodeThatLeavesMovesOnlyItsOwn() {
        GacRing all = new GacRing(NODES);
        GacRing fewer = new GacRing(NODES.subList(1, NODES.size()).reversed());
        NodeId gone = NODES.getFirst().node();
        Map<NodeId, Integer> tables = new TreeMap<>();
        for (int id = 1; id <= 6_000; id++) {
            List<NodeId> order = all.nodesFor(new TableId(id));
            tables.merge(order.getFirst(), 1, Integer::sum);
            assertThat(fewer.nodesFor(new TableId(id)))
                    .isEqualTo(order.stream().filter(node -> !node.equals(gone)).toList());
        }
        assertThat(tables.values()).hasSize(6).allMatch(count -> count > 900 && count < 1_100);
    }
}
