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
 * Decides when and as what a cluster is formed. Pure: hellos come in, effects go out.
 *
 * <pre>
 *  UNFORMED ──the first of the list has heard all others, all unformed──► writes the genesis ──► FORMED
 *     │
 *     └──a hello brings a genesis that lists this directory──► writes it ──► FORMED
 * </pre>
 *
 * <p>Only the first node of the list makes a genesis, and only while every node of the list, itself
 * included, has told it that it belongs to none. It lists the identities of their directories at
 * that moment; a directory that was emptied since then has another identity and takes no genesis
 * that lists the old one. So no two nodes ever belong to different beginnings of one list, and a
 * node that lost its disk does not come back as if nothing had happened. That assumes that the
 * first node's hellos have arrived or are lost before it starts on a new disk.
 *
 * <p>The cluster gets the smallest number of shards that any node offers. Each node offers no more
 * than it has heard. An earlier version offers one and reads no other offer, so it can read the
 * hellos of every node that has heard it.
 */
public final class FormationProtocol {
    /** Where the effects go; none may call back. */
    public interface Port {
        void send(String name, Handshake handshake);

        /** Makes the genesis durable, then calls {@link #onPersisted}. */
        void persist(InitialCluster initialCluster);

        /** This directory is not, and will not become, a member of the cluster. */
        void refused(String reason);
    }

    private static final NodeId UNKNOWN_NODE = new NodeId(0, 0);

    /**
     * A node that is refused gives its new identity up. So a genesis lists only nodes that were
     * heard within so many ticks.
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

    /** What is kept of a node's last hello. The lists in it would grow with the cluster. */
    private record PeerState(
            NodeId node,
            NodeId receiver,
            boolean isFormed,
            NodeRoles roles,
            int shards,
            long tick) {}

    /**
     * What a node knows from its configuration.
     *
     * @param zones of all nodes by name, in the order of the list
     * @param nodeList the list as one line, to be compared with the others'
     * @param roles of this node
     * @param shards the most that it wants each node to have
     */
    public record Config(
            String name,
            NodeId node,
            Map<String, String> zones,
            String nodeList,
            NodeRoles roles,
            int shards) {}

    /**
     * Begins.
     *
     * @param initialCluster what the directory holds
     * @param freshClusterId used if this node makes the genesis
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

    /** To be called now and then while the cluster is not formed everywhere: hellos may be lost. */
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
            // A hello that names another identity was meant for a directory that is no more: it
            // says nothing of now.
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

    /** The genesis is on disk. */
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
