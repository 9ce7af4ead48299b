package dev.stator.server.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.NodeList;
import dev.stator.replication.NodeId;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.directory.DataDirectory;
import dev.stator.server.directory.NodeFiles;
import dev.stator.server.formation.DiskQuestion;
import dev.stator.server.formation.DiskQuestion.Tell;
import dev.stator.server.formation.Genesis;
import dev.stator.server.formation.JoinMessage;
import dev.stator.server.formation.JoinMessage.Welcome;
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
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class DiskReplacementTest {
    private static final NodeId LOST = new NodeId(0, 1);
    private static final Optional<RunHistory> THIRD_RUN =
            Optional.of(new RunHistory(3, List.of(13L)));
    private static final Genesis GENESIS =
            new Genesis(new UUID(0, 9), List.of(new Genesis.Founder("a", "a", LOST)), 1);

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
                        new RpcTransport.Io(group, Optional.empty(), new WallClocks(), 64 << 20));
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
        NodeConfig config = new NodeConfig("a", nodes, ClientAccess.OPEN, Settings.NONE);
        run(config, empty);
    }

    private Optional<Welcome> run(NodeConfig config, RpcServer empty) throws Exception {
        try (DataDirectory locked = DataDirectory.lock(directory)) {
            HelloSender sender = new HelloSender(group, Optional.empty());
            return new DiskReplacement(config, locked, sender, () -> Standing.UNCHECKED).run(empty);
        }
    }

    @Test
    void theLatestRunAndTheLastGroupThatAnyNodeKnowsCount() throws Exception {
        replace(
                new Tell("b", LOST, Optional.of(new RunHistory(2, List.of(12L))), 50, 2),
                new Tell("c", LOST, THIRD_RUN, 40, 2));

        try (NodeFiles files = NodeFiles.open(directory)) {
            assertThat(files.nodeId()).isEqualTo(LOST);
            assertThat(files.runs().incarnation()).isEqualTo(4);
            assertThat(files.lastGroupLost()).hasValue(50);
        }
    }

    /**
     * Answers as a node of a cluster whose nodes can change. The control plane returns the given
     * list.
     */
    private void answer(Tell tell, RpcServer empty, Supplier<NodeList> list) throws IOException {
        HelloSender sender = new HelloSender(group, Optional.empty());
        listen(tell.name())
                .onHello(question -> {
                    boolean asksForList = JoinMessage.decode(question).isPresent();
                    byte[] answer =
                            asksForList
                                    ? new Welcome(tell.name(), GENESIS, list.get()).encode()
                                    : tell.encode();
                    sender.send("a", empty.address(), answer);
                });
    }

    private NodeList listOf(long version, String... names) {
        return new NodeList(
                version,
                Stream.of(names)
                        .map(this::entry)
                        .map(node ->
                                new ClusterNode(
                                        new NodeId(1, node.rpc().port()),
                                        node.zone(),
                                        node.name(),
                                        node.rpc().toString(),
                                        false))
                        .toList());
    }

    private NodeEntry entry(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
    }

    private Optional<Welcome> replaceWithFileOf(RpcServer empty, String... names) throws Exception {
        List<NodeEntry> listed = Stream.of(names).map(this::entry).toList();
        NodeConfig config =
                new NodeConfig(
                        "a",
                        listed,
                        ClientAccess.OPEN,
                        Settings.NONE
                                .with(Setting.JOIN, "true")
                                .with(Setting.DISK_REPLACED, "true"));
        return run(config, empty);
    }

    private static Tell tell(String name, Optional<RunHistory> lastRun, long lastGroup) {
        return new Tell(name, LOST, lastRun, lastGroup, FeatureLevel.NODES_JOIN);
    }

    @Test
    void theNodesOfTheClusterCountAndNotThoseOfTheFile() throws Exception {
        RpcServer empty = listen("a");
        listen("gone");
        Supplier<NodeList> list = () -> listOf(5, "a", "b", "c");
        answer(tell("b", Optional.empty(), 40), empty, list);
        answer(tell("c", THIRD_RUN, 50), empty, list);

        assertThat(replaceWithFileOf(empty, "a", "b", "gone"))
                .map(Welcome::nodes)
                .hasValue(list.get());

        try (NodeFiles files = NodeFiles.open(directory)) {
            assertThat(files.runs().incarnation()).isEqualTo(4);
            assertThat(files.lastGroupLost()).hasValue(50);
        }
    }

    @Test
    void aDeadNodeIsWaitedForUntilItIsDrained() throws Exception {
        RpcServer empty = listen("a");
        listen("dead");
        AtomicInteger asked = new AtomicInteger();
        answer(
                tell("b", THIRD_RUN, 1),
                empty,
                () -> {
                    NodeList list = listOf(5, "a", "b", "dead");
                    return asked.getAndIncrement() == 0
                            ? list
                            : list.with(list.nodes().getLast().leaving(true));
                });

        assertThat(replaceWithFileOf(empty, "a", "b"))
                .map(welcome -> welcome.nodes().version())
                .hasValue(6L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatHasNotHeardOfTheMemberYetDoesNotMakeItANewOne(boolean isInFile) throws Exception {
        RpcServer empty = listen("a");
        HelloSender sender = new HelloSender(group, Optional.empty());
        AtomicInteger asked = new AtomicInteger();
        listen("late")
                .onHello(_ -> {
                    DiskQuestion answer =
                            asked.getAndIncrement() < 2
                                    ? new DiskQuestion.Stranger("late")
                                    : tell("late", Optional.empty(), 1);
                    sender.send("a", empty.address(), answer.encode());
                });
        answer(tell("b", THIRD_RUN, 1), empty, () -> listOf(5, "a", "b", "late"));

        assertThat(
                        isInFile
                                ? replaceWithFileOf(empty, "a", "b", "late")
                                : replaceWithFileOf(empty, "a", "b"))
                .isPresent();
    }

    @Test
    void twoNodesThatHaveLostTheirDisksDoNotWaitForEachOther() throws Exception {
        RpcServer empty = listen("a");
        HelloSender sender = new HelloSender(group, Optional.empty());
        listen("c")
                .onHello(_ ->
                        sender.send("a", empty.address(), new DiskQuestion.Ask("c", "").encode()));
        answer(tell("b", Optional.empty(), 7), empty, () -> listOf(5, "a", "b", "c"));

        assertThat(replaceWithFileOf(empty, "a", "b")).isPresent();

        try (NodeFiles files = NodeFiles.open(directory)) {
            assertThat(files.nodeId()).isEqualTo(LOST);
            assertThat(files.lastGroupLost()).hasValue(7);
        }
    }

    @Test
    void nodesThatDisagreeOnWhoItWasFillNothing() {
        Tell other = new Tell("c", new NodeId(0, 2), THIRD_RUN, 1, 2);

        assertThatThrownBy(() -> replace(new Tell("b", LOST, THIRD_RUN, 1, 2), other))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("different clusters");
        assertThat(directory).isDirectoryNotContaining(file -> !file.endsWith("lock"));
    }
}
