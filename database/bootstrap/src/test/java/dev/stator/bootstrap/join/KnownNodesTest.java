package dev.stator.bootstrap.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class KnownNodesTest {
    @Test
    void onlyALaterListIsTakenAndItOutlastsARestart() throws IOException {
        InitialCluster initialCluster =
                new InitialCluster(
                        new UUID(1, 2),
                        List.of(new InitialCluster.InitialNode("a", "a", new NodeId(0, 1))),
                        1);
        Disk disk = new MemoryDisk();
        KnownNodes nodes = KnownNodes.open(disk, initialCluster);
        NodeList first = nodes.current();
        NodeList second = first.adding(new ClusterNode(new NodeId(0, 2), "b"));
        List<NodeList> reported = new ArrayList<>();
        nodes.subscribe(reported::add);

        nodes.update(second);
        nodes.update(first);

        assertThat(reported).containsExactly(first, second);
        assertThat(nodes.current()).isEqualTo(second);
        assertThat(KnownNodes.open(disk, initialCluster).current()).isEqualTo(second);
    }
}
