package dev.stator.server.startup.join;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.replication.NodeId;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.launch.FreePorts;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.process.ClusterLauncher;
import dev.stator.storageengine.disk.DurableFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFormationTest {
    @TempDir private Path directory;

    @Test
    void aNodeThatIsRenamedIsRefusedWithTheNameThatItsDirectoryHas() throws Exception {
        try (NodeFiles files = NodeFiles.open(directory)) {
            List<InitialCluster.InitialNode> members =
                    List.of(
                            new InitialCluster.InitialNode("alpha", "a", files.nodeId()),
                            new InitialCluster.InitialNode("beta", "b", new NodeId(1, 1)),
                            new InitialCluster.InitialNode("gamma", "c", new NodeId(1, 2)));
            new DurableFile(files.disk(), IdentityFiles.CLUSTER_FILE)
                    .replace(new InitialCluster(UUID.randomUUID(), members, 1).encode());
        }
        List<NodeEntry> nodes = new ArrayList<>();
        for (String name : List.of("renamed", "beta", "gamma")) {
            nodes.add(
                    new NodeEntry(
                            name,
                            "zone-" + name,
                            new Endpoint("127.0.0.1", FreePorts.next()),
                            new Endpoint("127.0.0.1", 0),
                            directory));
        }
        NodeConfig config = new NodeConfig("renamed", nodes, ClientAccess.OPEN, Settings.NONE);
        assertThatThrownBy(() -> new ClusterLauncher().start(config))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("is that of node 'alpha', not of 'renamed'");
    }
}
