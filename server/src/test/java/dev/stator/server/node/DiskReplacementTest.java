package dev.stator.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.replication.NodeId;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.formation.DiskQuestion.Tell;
import dev.stator.server.launch.StartException;
import dev.stator.server.rpc.HelloSender;
import dev.stator.server.rpc.RpcServer;
import dev.stator.server.rpc.RpcTransport;
import dev.stator.server.rpc.WallClocks;
import dev.stator.storage.identity.RunHistory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class DiskReplacementTest {
    private static final NodeId LOST = new NodeId(0, 1);
    private static final RunHistory THIRD_RUN = new RunHistory(3, List.of(13L));

    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<RpcServer> servers = new ArrayList<>();
    private final List<NodeEntry> nodes = new ArrayList<>();

    @TempDir private Path directory;

    @AfterEach
    void close() {
        servers.forEach(RpcServer::close);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private RpcServer listen(String name) throws IOException {
        RpcServer server =
                new RpcServer(
                        new Endpoint("127.0.0.1", 0).resolve(),
                        new RpcTransport.Io(group, Optional.empty(), new WallClocks()));
        servers.add(server);
        Endpoint rpc = new Endpoint("127.0.0.1", server.address().getPort());
        nodes.add(new NodeEntry(name, name, rpc, new Endpoint("127.0.0.1", 0), directory));
        return server;
    }

    /** Node a has an empty directory; each answer is that of another node. */
    private void replace(Tell... answers) throws Exception {
        RpcServer empty = listen("a");
        for (Tell answer : answers) {
            HelloSender sender = new HelloSender(group, Optional.empty());
            listen(answer.name()).onHello(_ -> sender.send("a", empty.address(), answer.encode()));
        }
        NodeConfig config =
                new NodeConfig("a", nodes, ClientAccess.OPEN, Optional.empty(), Optional.empty());
        new DiskReplacement(config, new HelloSender(group, Optional.empty())).run(empty);
    }

    @Test
    void theLatestRunAndTheLastGroupThatAnyNodeKnowsCount() throws Exception {
        replace(
                new Tell("b", LOST, new RunHistory(2, List.of(12L)), 50, 2),
                new Tell("c", LOST, THIRD_RUN, 40, 2));

        try (NodeFiles files = NodeFiles.open(directory)) {
            assertThat(files.nodeId()).isEqualTo(LOST);
            assertThat(files.runs().incarnation()).isEqualTo(4);
            assertThat(files.lastGroupLost()).hasValue(50);
        }
    }

    @Test
    void nodesThatDisagreeOnWhoItWasFillNothing() {
        Tell other = new Tell("c", new NodeId(0, 2), THIRD_RUN, 1, 2);

        assertThatThrownBy(() -> replace(new Tell("b", LOST, THIRD_RUN, 1, 2), other))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("different clusters");
        assertThat(directory).isEmptyDirectory();
    }
}
