package dev.stator.bootstrap.formation;

import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Lets the configured nodes agree on one {@link InitialCluster}, before any replication group
 * exists. It does no I/O: handshakes come in, and effects go to a port.
 *
 * <pre>
 *  UNFORMED ──is first in the list, and all others are unformed──► creates the record ──► FORMED
 *     │
 *     └──receives a record that lists this directory──► stores it ──► FORMED
 * </pre>
 *
 * <p>Only the first node of the list creates the record, and only while every listed node reports
 * that it belongs to no cluster. The record holds the identities of their directories. An emptied
 * directory has a new identity, and refuses a record with the old one. So one list never yields two
 * clusters, and a node that has lost its disk cannot return unnoticed. This assumes that the first
 * node's handshakes have arrived or are lost before it starts on a new disk.
 *
 * <p>The cluster gets the smallest number of shards that any node offers. No node offers more than
 * it was offered. An earlier version offers one shard and can read no other offer, so it can read
 * the handshakes of every node that has received its own.
 */
public final class FormationProtocol {
    /** Receives the effects. No method may call back before it returns. */
    public interface Port {
        void send(String name, Handshake handshake);

        /** Makes the initial cluster durable, then calls {@link #onPersisted}. */
        void persist(InitialCluster initialCluster);

        /** This directory is not, and will not become, a member of the cluster. */
        void refused(String reason);
    }

    private static final NodeId UNKNOWN_NODE = new NodeId(0, 0);

    /**
     * The initial cluster lists only nodes that have made contact within this many ticks, because a
     * refused node discards its new identity.
     */
    static final int FRESH_TICKS = 15;

    private final String name;
    private final NodeId node;
    private final List<String> names;
    private final Map<String, String> zones;
    private final String nodeList;
    private final NodeRoles roles;
    private final int shards;
    private final UUID freshClusterId;
    private final Port port;
    private final Map<String, PeerState> peers = new LinkedHashMap<>();
    private long ticks;
    private Optional<InitialCluster> initialCluster;
    private boolean writing;

    /** A summary of a node's last handshake. It omits the lists, which grow with the cluster. */
    private record PeerState(
            NodeId node,
            NodeId receiver,
            boolean isFormed,
            NodeRoles roles,
            int shards,
            long tick) {}

    /**
     * A node's configuration.
     *
     * @param zones the zones of all nodes by name, in the order of the list
     * @param nodeList the list as one line, for comparison with other nodes
     * @param roles this node's roles
     * @param shards the most shards for each node that this one accepts
     */
    public record Config(
            String name,
            NodeId node,
            Map<String, String> zones,
            String nodeList,
            NodeRoles roles,
            int shards) {}

    /**
     * @param initialCluster the initial cluster that the directory holds, if any
     * @param freshClusterId the id to use if this node creates the cluster
     */
    public FormationProtocol(
            Config config,
            Optional<InitialCluster> initialCluster,
            UUID freshClusterId,
            Port port) {
        this.name = config.name();
        this.node = config.node();
        this.zones = new LinkedHashMap<>(config.zones());
        this.names = List.copyOf(zones.keySet());
        this.nodeList = config.nodeList();
        this.roles = config.roles();
        this.shards = config.shards();
        this.initialCluster = initialCluster;
        this.freshClusterId = freshClusterId;
        this.port = port;
    }

    /** The cluster this node belongs to, once that is durable. */
    public Optional<InitialCluster> formed() {
        return initialCluster;
    }

    /** Resends handshakes, which may be lost. Call it periodically until all nodes are formed. */
    public void onTick() {
        ticks++;
        for (String other : names) {
            PeerState last = peers.get(other);
            boolean areBothFormed = initialCluster.isPresent() && last != null && last.isFormed();
            if (!other.equals(name) && !areBothFormed) {
                port.send(other, handshake(other, true));
            }
        }
    }

    private Handshake handshake(String to, boolean wantsAnswer) {
        PeerState last = peers.get(to);
        NodeId receiver = last == null ? UNKNOWN_NODE : last.node();
        return new Handshake(
                name, node, receiver, nodeList, initialCluster, wantsAnswer, roles, shards());
    }

    private int shards() {
        return initialCluster
                .map(InitialCluster::shards)
                .orElseGet(() ->
                        peers.values().stream()
                                .mapToInt(PeerState::shards)
                                .reduce(shards, Math::min));
    }

    public void onHandshake(Handshake handshake) {
        if (!names.contains(handshake.name()) || handshake.name().equals(name)) {
            return;
        }
        if (!handshake.nodeList().equals(nodeList)) {
            if (initialCluster.isEmpty()) {
                port.refused(
                        "the configurations of '%s' and '%s' differ: one lists %s, the other %s"
                                .formatted(name, handshake.name(), nodeList, handshake.nodeList()));
            }
            return;
        }
        peers.put(
                handshake.name(),
                new PeerState(
                        handshake.node(),
                        handshake.receiver(),
                        handshake.initialCluster().isPresent(),
                        handshake.roles(),
                        handshake.shards(),
                        ticks));
        if (handshake.wantsAnswer()) {
            port.send(handshake.name(), handshake(handshake.name(), false));
        }
        if (initialCluster.isEmpty() && !writing) {
            consider(handshake);
        }
    }

    private void consider(Handshake handshake) {
        if (handshake.initialCluster().isPresent()) {
            InitialCluster theirs = handshake.initialCluster().get();
            if (theirs.lists(name, node)) {
                write(theirs);
            } else {
                port.refused(
                        "node '%s' already belongs to cluster %s, in which '%s' was another data directory (node %s);"
                                        .formatted(
                                                handshake.name(),
                                                theirs.clusterId(),
                                                name,
                                                theirs.initialNode(name)
                                                        .map(f -> f.node().toString())
                                                        .orElse("none"))
                                + " this directory is not a member: give the node its own directory, or add --disk-replaced if that is lost");
            }
        } else if (peers.size() == names.size() - 1) {
            Optional<String> refusal = InitialNodes.refusal(zones, rolesOfAll());
            if (refusal.isPresent()) {
                port.refused(refusal.get());
            } else if (names.getFirst().equals(name) && areAllFresh()) {
                createInitialCluster();
            }
        }
    }

    private boolean areAllFresh() {
        return peers.values().stream().allMatch(last -> ticks - last.tick() <= FRESH_TICKS);
    }

    private Map<String, NodeRoles> rolesOfAll() {
        Map<String, NodeRoles> all = new LinkedHashMap<>();
        all.put(name, roles);
        peers.forEach((other, peer) -> all.put(other, peer.roles()));
        return all;
    }

    private void createInitialCluster() {
        List<InitialCluster.InitialNode> members = new ArrayList<>();
        for (String member : names) {
            PeerState peer = peers.get(member);
            // A handshake for another identity was sent to an earlier directory, and is outdated.
            boolean late = peer != null && !peer.receiver().equals(node);
            if (late || (peer != null && peer.isFormed())) {
                return;
            }
            members.add(
                    new InitialCluster.InitialNode(
                            member,
                            zones.getOrDefault(member, ""),
                            peer == null ? node : peer.node(),
                            peer == null ? roles : peer.roles()));
        }
        write(new InitialCluster(freshClusterId, InitialNodes.ordered(members), shards()));
    }

    private void write(InitialCluster chosen) {
        writing = true;
        port.persist(chosen);
    }

    /** Announces the initial cluster, which is now on disk. */
    public void onPersisted(InitialCluster written) {
        writing = false;
        initialCluster = Optional.of(written);
        for (String other : names) {
            if (!other.equals(name)) {
                port.send(other, handshake(other, false));
            }
        }
    }
}
