package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.DiskQuestion;
import dev.stator.bootstrap.formation.Genesis;
import dev.stator.bootstrap.formation.Inquiry;
import dev.stator.bootstrap.formation.Inquiry.Activity;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.identity.RunHistory;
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
public final class Newcomers {
    private final EntryConfig config;
    private final Genesis genesis;
    private final KnownNodes nodes;
    private final EntryPort port;
    private final MemberPort member;

    Newcomers(
            EntryConfig config,
            Genesis genesis,
            KnownNodes nodes,
            EntryPort port,
            MemberPort member) {
        this.config = config;
        this.genesis = genesis;
        this.nodes = nodes;
        this.port = port;
        this.member = member;
    }

    /** Answers the inquiry of the starting node with this name. Any thread may call it. */
    public void answerInquiry(String asking, Consumer<Inquiry> answer) {
        NodeList present = nodes.present();
        Optional<ClusterNode> namesake = present.named(asking);
        List<String> zones =
                present.nodes().stream().map(ClusterNode::zone).distinct().sorted().toList();
        Optional<RunHistory> lastRun = namesake.flatMap(known -> member.lastRunOf(known.node()));
        Consumer<Activity> observed =
                heard ->
                        answer.accept(
                                new Inquiry.InCluster(
                                        config.name(),
                                        genesis.clusterId(),
                                        present.version(),
                                        namesake,
                                        heard,
                                        zones,
                                        lastRun));
        if (asking.equals(config.name())) {
            observed.accept(Activity.RUNNING);
        } else if (namesake.isPresent()) {
            member.observe(namesake.get().node(), observed);
        } else {
            observed.accept(Activity.DISCONNECTED);
        }
    }

    /** Tells a node with an empty directory what this node knows about the member of its name. */
    void answer(DiskQuestion.Ask ask) {
        Optional<ClusterNode> known = nodes.present().named(ask.name());
        if (known.isEmpty()) {
            if (!ask.rpc().isEmpty()) {
                port.senderTo(ask.name(), ask.rpc())
                        .accept(new DiskQuestion.Stranger(config.name()).encode());
            }
            return;
        }
        List<String> addresses = config.addressesOf(known.get());
        if (!ask.name().equals(config.name()) && !addresses.isEmpty()) {
            String address = ask.rpc().isEmpty() ? addresses.getFirst() : ask.rpc();
            tellOf(known.get().node())
                    .ifPresent(tell -> port.senderTo(ask.name(), address).accept(tell.encode()));
        }
    }

    private Optional<DiskQuestion.Tell> tellOf(NodeId lost) {
        OptionalLong lastGroup = member.lastGroup();
        Optional<RunHistory> lastRun = member.lastRunOf(lost);
        // A node that has heard no other node yet does not know the feature level either.
        if (lastGroup.isEmpty()
                || (lastRun.isEmpty() && member.featureLevel() < FeatureLevel.NODES_JOIN)) {
            return Optional.empty();
        }
        return Optional.of(
                new DiskQuestion.Tell(
                        config.name(),
                        lost,
                        lastRun,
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
                        sender.accept(welcomeTo(all).encode());
                    } else if (response instanceof AdminResponse.Failed(var error)
                            && error instanceof ApiError.Validation) {
                        sender.accept(
                                new JoinMessage.Refused(config.name(), error.message()).encode());
                    } // Otherwise the control plane has no leader at present, and the node retries.
                });
    }

    private JoinMessage welcomeTo(NodeList all) {
        List<ClusterNode> reachable = all.nodes().stream().map(this::reachable).toList();
        return new JoinMessage.Welcome(
                config.name(), genesis, new NodeList(all.version(), reachable));
    }

    /**
     * Adds the configured address to an entry without one, because the newcomer's configuration may
     * lack it.
     */
    private ClusterNode reachable(ClusterNode known) {
        List<String> at = config.addressesOf(known);
        return known.rpc().isEmpty() && !at.isEmpty() ? known.at(at.getFirst()) : known;
    }
}
