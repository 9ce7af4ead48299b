package dev.stator.server.startup.join;

import dev.stator.bootstrap.formation.StartCheckMessage;
import dev.stator.bootstrap.join.ClusterEntry;
import dev.stator.bootstrap.join.ClusterEntry.Entered;
import dev.stator.bootstrap.join.EntryConfig;
import dev.stator.bootstrap.join.EntryPort.ResultHandler;
import dev.stator.bootstrap.join.StartRefusedException;
import dev.stator.bootstrap.join.StartResponder;
import dev.stator.bootstrap.join.StartingNode;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.NodeId;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.config.Setting;
import dev.stator.server.network.rpc.HandshakeSender;
import dev.stator.server.network.rpc.RpcServer;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.startup.directory.DataDirectory;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the {@link ClusterEntry} of this process over its sockets and its data directory. */
public final class NodeStart {
    private final EntryConfig config;
    private final DataDirectory directory;
    private final RpcServer rpc;
    private final EntryLoop loop;
    private final ClusterEntry entry;

    public NodeStart(
            NodeConfig node, DataDirectory directory, RpcServer rpc, HandshakeSender handshakes) {
        this.config =
                new EntryConfig(
                        configured(node.self()),
                        node.nodes().stream().map(NodeStart::configured).toList(),
                        node.self().dataDir().toString(),
                        new EntryConfig.Flags(
                                node.mayJoin(),
                                node.settings().get(Setting.NEW_ZONE),
                                node.mayBeRebuilt()));
        this.directory = directory;
        this.rpc = rpc;
        this.loop = new EntryLoop(handshakes);
        this.entry = new ClusterEntry(config, directory.identityFiles(), loop);
    }

    private static EntryConfig.Node configured(NodeEntry node) {
        return new EntryConfig.Node(
                node.name(), node.zone(), node.rpc().toString(), node.roles(), node.rack());
    }

    public EntryConfig config() {
        return config;
    }

    /** Waits until the start has passed its check, and begins an incarnation in the directory. */
    public NodeFiles openFiles() throws StartException, IOException, InterruptedException {
        rpc.onHandshake(message -> loop.offer(() -> entry.onMessage(message)));
        DataDirectory checked = await(then -> entry.check(() -> then.accept(directory)));
        return NodeFiles.open(checked, config.self().roles().hostReplicas());
    }

    /**
     * Waits, without bound, until the node belongs to a cluster.
     *
     * @param shards the largest number of shards that this node accepts for a new cluster
     */
    public Entered enter(NodeFiles files, int shards)
            throws StartException, IOException, InterruptedException {
        loop.dropMessages(); // They may be hours old after a wait for disk space.
        StartingNode self = new StartingNode(files.nodeId(), shards, UUID.randomUUID());
        return await(then -> entry.enter(files.disk(), self, then));
    }

    /** Runs the loop until a phase of the entry has passed on its result. */
    private <T> T await(ResultHandler<ResultHandler<T>> phase)
            throws StartException, IOException, InterruptedException {
        List<T> result = new ArrayList<>();
        try {
            phase.accept(result::add);
            while (result.isEmpty()) {
                loop.runNext();
            }
            return result.getFirst();
        } catch (StartRefusedException e) {
            String reason = String.valueOf(e.getMessage());
            throw new StartException(
                    switch (e.kind()) {
                        case NOT_IN_CLUSTER -> new StartFailure.NotInCluster(reason);
                        case FEATURE_LEVEL -> new StartFailure.Other(reason);
                    });
        }
    }

    /**
     * Answers other nodes that start, on a thread of its own, until the result is closed.
     *
     * @param node supplies this node's runtime, which is empty during the start
     */
    public AutoCloseable startResponder(
            Entered entered,
            Supplier<Optional<NodeRuntime>> node,
            BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane) {
        StartResponder responder = entry.serve(entered, new RunningMember(node, rpc, controlPlane));
        rpc.onStartCheck(name -> {
            CompletableFuture<StartCheckMessage> answer = new CompletableFuture<>();
            responder.answerStartCheck(name, answer::complete);
            return answer;
        });
        return Thread.ofPlatform().daemon().name("formation").start(this::runLoop)::interrupt;
    }

    private void runLoop() {
        try {
            while (true) {
                loop.runNext();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the known addresses of all other nodes. Host names are not resolved yet. */
    public Map<NodeId, List<InetSocketAddress>> addressesOfOthers(NodeList nodes, NodeId self) {
        Map<NodeId, List<InetSocketAddress>> others = new LinkedHashMap<>();
        for (ClusterNode node : nodes.nodes()) {
            List<InetSocketAddress> addresses =
                    config.addressesOf(node).stream()
                            .map(Endpoint::parse)
                            .map(at -> InetSocketAddress.createUnresolved(at.host(), at.port()))
                            .toList();
            if (!node.node().equals(self) && !addresses.isEmpty()) {
                others.put(node.node(), addresses);
            }
        }
        return others;
    }
}
