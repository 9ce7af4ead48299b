package dev.stator.server.join;

import dev.stator.core.wire.AdminRequest;
import dev.stator.core.wire.AdminResponse;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.NodeList;
import dev.stator.model.error.ApiError;
import dev.stator.replication.NodeId;
import dev.stator.server.config.Endpoint;
import dev.stator.server.formation.DiskQuestion;
import dev.stator.server.formation.Genesis;
import dev.stator.server.formation.Inquiry;
import dev.stator.server.formation.Inquiry.Activity;
import dev.stator.server.formation.JoinMessage;
import dev.stator.server.node.NodeRuntime;
import dev.stator.storage.identity.RunHistory;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers starting nodes, joining nodes, and members whose disk was replaced. */
public final class Newcomers implements ClusterFormation.Reception {
    private final String name;
    private final Genesis genesis;
    private final KnownNodes nodes;
    private final NodeAddresses addresses;
    private final Supplier<Optional<NodeRuntime>> node;
    private final BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane;

    /**
     * @param name the name of this node
     * @param node supplies this node's runtime, which is empty during the start
     */
    public Newcomers(
            String name,
            Genesis genesis,
            KnownNodes nodes,
            NodeAddresses addresses,
            Supplier<Optional<NodeRuntime>> node,
            BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane) {
        this.name = name;
        this.genesis = genesis;
        this.nodes = nodes;
        this.addresses = addresses;
        this.node = node;
        this.controlPlane = controlPlane;
    }

    /**
     * Answers the inquiry of a starting node.
     *
     * @param activityOf finds out whether another node runs
     */
    public CompletableFuture<Inquiry> answerInquiry(
            String asking, Function<NodeId, CompletableFuture<Activity>> activityOf) {
        NodeList present = nodes.present();
        Optional<ClusterNode> namesake = present.named(asking);
        List<String> zones =
                present.nodes().stream().map(ClusterNode::zone).distinct().sorted().toList();
        CompletableFuture<Activity> activity =
                asking.equals(name)
                        ? CompletableFuture.completedFuture(Activity.RUNNING)
                        : namesake.map(known -> activityOf.apply(known.node()))
                                .orElse(CompletableFuture.completedFuture(Activity.DISCONNECTED));
        Optional<RunHistory> lastRun =
                namesake.flatMap(known -> node.get().flatMap(own -> own.lastRunOf(known.node())));
        return activity.thenApply(heard ->
                new Inquiry.InCluster(
                        name,
                        genesis.clusterId(),
                        present.version(),
                        namesake,
                        heard,
                        zones,
                        lastRun));
    }

    @Override
    public boolean isStranger(String node) {
        return nodes.present().named(node).isEmpty();
    }

    @Override
    public Optional<DiskQuestion.Tell> tellOf(String member) {
        return nodes.present()
                .named(member)
                .filter(known -> !known.name().equals(name) && !addresses.of(known).isEmpty())
                .flatMap(known -> node.get().flatMap(runtime -> tellOf(known.node(), runtime)));
    }

    private Optional<DiskQuestion.Tell> tellOf(NodeId member, NodeRuntime runtime) {
        OptionalLong lastGroup = runtime.lastGroupNow();
        Optional<RunHistory> lastRun = runtime.lastRunOf(member);
        // A node that has heard no other node yet does not know the feature level either.
        if (lastGroup.isEmpty()
                || (lastRun.isEmpty() && runtime.featureLevel() < FeatureLevel.NODES_JOIN)) {
            return Optional.empty();
        }
        return Optional.of(
                new DiskQuestion.Tell(
                        name, member, lastRun, lastGroup.getAsLong(), runtime.featureLevel()));
    }

    @Override
    public InetSocketAddress addressOf(String member) {
        return addresses.of(nodes.present().named(member).orElseThrow()).getFirst().resolve();
    }

    @Override
    public void join(ClusterNode asking, Consumer<JoinMessage> answer) {
        controlPlane.accept(
                new AdminRequest.AddNode(asking),
                response -> {
                    if (response instanceof AdminResponse.NodeAdded(NodeList all)) {
                        answer.accept(
                                new JoinMessage.Welcome(
                                        name,
                                        genesis,
                                        new NodeList(
                                                all.version(),
                                                all.nodes().stream()
                                                        .map(this::reachable)
                                                        .toList())));
                    } else if (response instanceof AdminResponse.Failed(var error)
                            && error instanceof ApiError.Validation) {
                        answer.accept(new JoinMessage.Refused(name, error.message()));
                    } // Otherwise the control plane has no leader at present, and the node retries.
                });
    }

    /**
     * Adds the configured address to an entry without one, because the newcomer's configuration may
     * lack it.
     */
    private ClusterNode reachable(ClusterNode known) {
        List<Endpoint> at = addresses.of(known);
        return known.rpc().isEmpty() && !at.isEmpty() ? known.at(at.getFirst().toString()) : known;
    }
}
