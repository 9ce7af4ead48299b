package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.formation.ReplacementMessage;
import dev.stator.bootstrap.formation.StartCheckMessage;
import dev.stator.bootstrap.formation.StartCheckMessage.Activity;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Answers starting nodes, joining nodes, and members whose disk was replaced. */
public final class StartResponder {
    private final EntryConfig config;
    private final InitialCluster initialCluster;
    private final KnownNodes nodes;
    private final EntryPort port;
    private final MemberPort member;

    StartResponder(
            EntryConfig config,
            InitialCluster initialCluster,
            KnownNodes nodes,
            EntryPort port,
            MemberPort member) {
        this.config = config;
        this.initialCluster = initialCluster;
        this.nodes = nodes;
        this.port = port;
        this.member = member;
    }

    /**
     * Answers the start check request of the starting node with this name. Any thread may call it.
     */
    public void answerStartCheck(String asking, Consumer<StartCheckMessage> answer) {
        NodeList present = nodes.current();
        Optional<ClusterNode> listedNode = present.named(asking);
        List<String> zones =
                present.nodes().stream().map(ClusterNode::zone).distinct().sorted().toList();
        Optional<IncarnationHistory> lastIncarnation =
                listedNode.flatMap(known -> member.lastIncarnationOf(known.node()));
        Consumer<Activity> observed =
                activity ->
                        answer.accept(
                                new StartCheckMessage.InCluster(
                                        config.name(),
                                        initialCluster.clusterId(),
                                        present.version(),
                                        listedNode,
                                        activity,
                                        zones,
                                        lastIncarnation));
        if (asking.equals(config.name())) {
            observed.accept(Activity.RUNNING);
        } else if (listedNode.isPresent()) {
            member.observe(listedNode.get().node(), observed);
        } else {
            observed.accept(Activity.DISCONNECTED);
        }
    }

    /** Sends a node with an empty directory what this node knows about the member of its name. */
    void answer(ReplacementMessage.Request request) {
        Optional<ClusterNode> known = nodes.current().named(request.name());
        if (known.isEmpty()) {
            if (!request.rpc().isEmpty()) {
                port.senderTo(request.name(), request.rpc())
                        .accept(new ReplacementMessage.Unlisted(config.name()).encode());
            }
            return;
        }
        List<String> addresses = config.addressesOf(known.get());
        if (!request.name().equals(config.name()) && !addresses.isEmpty()) {
            String address = request.rpc().isEmpty() ? addresses.getFirst() : request.rpc();
            infoOf(known.get().node())
                    .ifPresent(
                            info -> port.senderTo(request.name(), address).accept(info.encode()));
        }
    }

    private Optional<ReplacementMessage.MemberInfo> infoOf(NodeId lost) {
        OptionalLong lastGroup = member.lastGroup();
        Optional<IncarnationHistory> lastIncarnation = member.lastIncarnationOf(lost);
        // A node that has reached no other node yet does not know the feature level either.
        if (lastGroup.isEmpty()
                || (lastIncarnation.isEmpty() && member.featureLevel() < FeatureLevel.NODES_JOIN)) {
            return Optional.empty();
        }
        return Optional.of(
                new ReplacementMessage.MemberInfo(
                        config.name(),
                        lost,
                        lastIncarnation,
                        lastGroup.getAsLong(),
                        member.featureLevel()));
    }

    /** Asks the control plane to add a node to the cluster. */
    void join(ClusterNode asking) {
        Consumer<byte[]> sender = port.senderTo(asking.name(), asking.rpc());
        member.administer(
                new AdminRequest.AddNode(asking),
                response -> {
                    if (response instanceof AdminResponse.NodeAdded(NodeList all)) {
                        sender.accept(acceptanceWith(all).encode());
                    } else if (response instanceof AdminResponse.Failed(var error)
                            && error instanceof ApiError.Validation) {
                        sender.accept(
                                new JoinMessage.Refused(config.name(), error.message()).encode());
                    } // Otherwise the control plane has no leader at present, and the node retries.
                });
    }

    private JoinMessage acceptanceWith(NodeList all) {
        List<ClusterNode> reachable = all.nodes().stream().map(this::withAddress).toList();
        return new JoinMessage.JoinAccepted(
                config.name(), initialCluster, new NodeList(all.version(), reachable));
    }

    /**
     * Adds the configured address to an entry without one, because the joining node's configuration
     * may lack it.
     */
    private ClusterNode withAddress(ClusterNode known) {
        List<String> at = config.addressesOf(known);
        return known.rpc().isEmpty() && !at.isEmpty() ? known.at(at.getFirst()) : known;
    }
}
