package dev.stator.simulator.cluster;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.simulator.plant.PlantedBug;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The feature level that each node offers, and the one that it knows to be in force. Both are the
 * highest unless the history is an upgrade.
 *
 * <p>An older version is the present code that offers a released level, as a node with {@code
 * featureLevel} in its configuration does. The maps are by name, and never iterated.
 */
public final class NodeVersions {
    /** The levels of the releases from which a cluster can be upgraded. */
    public static final List<Integer> RELEASED = List.of(1, 8, 9, 10);

    private final SimulatedCluster cluster;

    /** For each node that began with the older version, the level from each of its starts on. */
    private final Map<String, NavigableMap<Long, Integer>> programs = new HashMap<>();

    private final Map<String, Integer> inForce = new HashMap<>();
    private final Map<String, Integer> atNewDisk = new HashMap<>();
    private int released = FeatureLevel.HIGHEST;

    NodeVersions(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Gives all initial nodes the release of this level. Must be called before any node starts. */
    public void beginAt(int level) {
        released = level;
        cluster.nodes()
                .forEach(node ->
                        programs.put(node.descriptor().name(), new TreeMap<>(Map.of(0L, level))));
    }

    public boolean isUpgrade() {
        return released < FeatureLevel.HIGHEST;
    }

    /** Replaces the node's program. The newest version runs from the node's next start on. */
    public void install(SimulatedNode node) {
        install(node, FeatureLevel.HIGHEST);
    }

    /** Installs the version of this level, which runs from the node's next start on. */
    public void install(SimulatedNode node, int level) {
        Optional.ofNullable(programs.get(node.descriptor().name()))
                .ifPresent(levels -> levels.put(node.starts() + 1, level));
    }

    /** Returns the level of the version that the node runs, or ran last. */
    public int offeredBy(SimulatedNode node) {
        NavigableMap<Long, Integer> levels =
                isUpgrade() ? programs.get(node.descriptor().name()) : null;
        return levels == null
                ? FeatureLevel.HIGHEST
                : Objects.requireNonNull(levels.floorEntry(node.starts())).getValue();
    }

    /**
     * Returns the level to which auto-admin on this node may raise the cluster. As in the server, a
     * node that cannot be reached counts as the first level.
     */
    int offeredTo(SimulatedNode admin) {
        int level = offeredBy(admin);
        if (!isUpgrade() || admin.bug() == PlantedBug.RAISE_LEVEL_ALONE) {
            return level;
        }
        for (ClusterNode descriptor : admin.knownNodes().nodes()) {
            SimulatedNode other = cluster.node(descriptor.node());
            boolean isConnected =
                    other.isUp()
                            && cluster.network().reaches(admin.id(), other.id())
                            && cluster.network().reaches(other.id(), admin.id());
            level = Math.min(level, isConnected ? offeredBy(other) : FeatureLevel.FIRST);
        }
        return level;
    }

    /** Returns the nodes of the cluster by the newest list that any node has. */
    public List<SimulatedNode> members() {
        NodeList newest =
                cluster.nodes().stream()
                        .map(SimulatedNode::knownNodes)
                        .max(Comparator.comparingLong(NodeList::version))
                        .orElseThrow();
        return newest.nodes().stream().map(descriptor -> cluster.node(descriptor.node())).toList();
    }

    /** Returns the highest level that the node knows to be in force. */
    public int inForceAt(SimulatedNode node) {
        return isUpgrade() ? inForce.getOrDefault(node.descriptor().name(), released) : released;
    }

    /** Returns whether every node that is not lost knows this level, or a higher one. */
    public boolean isInForce(int level) {
        return hasRisenTo(level)
                && cluster.nodes().stream()
                        .allMatch(node -> node.lost() || inForceAt(node) >= level);
    }

    /** Returns whether any node knows this level. A lost member keeps an upgrade from finishing. */
    public boolean hasRisenTo(int level) {
        return cluster.nodes().stream().anyMatch(node -> inForceAt(node) >= level);
    }

    void diskReplaced(SimulatedNode node) {
        int ofShards = isUpgrade() ? inForceAt(node) : cluster.setup().usual().shardLevel();
        atNewDisk.put(node.descriptor().name(), ofShards);
    }

    /** Returns whether the node's present disk has replaced another one below this level. */
    public boolean gotNewDiskBelow(int level, SimulatedNode node) {
        return atNewDisk.getOrDefault(node.descriptor().name(), level) < level;
    }

    void reportLevel(SimulatedNode node, int level) {
        if (level > inForceAt(node)) {
            inForce.put(node.descriptor().name(), level);
            cluster.simulation()
                    .note(node.name() + " learns that feature level " + level + " is in force");
        }
    }

    /** A connection reports the sender's level in force before it carries the sender's message. */
    void arrives(Envelope envelope) {
        if (isUpgrade()) {
            SimulatedNode receiver = cluster.node(envelope.to().node());
            if (receiver.isUp()) {
                reportLevel(receiver, inForceAt(cluster.node(envelope.from().node())));
            }
        }
    }

    /** Returns whether the sender's transport keeps the message back, by the server's rule. */
    public boolean isHeldBack(Envelope envelope) {
        if (!isUpgrade() || envelope.from().node().equals(envelope.to().node())) {
            return false;
        }
        SimulatedNode sender = cluster.node(envelope.from().node());
        return sender.bug() != PlantedBug.SEND_TO_OLDER_NODE
                && Compatibility.isHeldBack(
                        envelope.message(),
                        offeredBy(sender),
                        offeredBy(cluster.node(envelope.to().node())));
    }
}
