package dev.stator.simulator.entry;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks each node that enters the cluster, before its roles start.
 *
 * <ul>
 *   <li>All disks that hold an initial cluster hold the same one.
 *   <li>Lists of nodes that have the same version give a name to the same identity.
 *   <li>A node that keeps its identity on a new disk knows each group in which it may have voted.
 * </ul>
 */
public final class MembershipChecker {
    private final GroupFinder groups;

    /** The initial cluster on each machine's present disk, by the machine's name. */
    private final SortedMap<String, InitialCluster> initialClusters = new TreeMap<>();

    /** The groups of each node that has lost its disk, and has not run since. Never iterated. */
    private final Map<NodeId, SortedSet<GroupId>> forgotten = new HashMap<>();

    private NodeList newest = new NodeList(0, List.of());

    /** Finds the groups in which one of the asked replicas has the node as a member. */
    public interface GroupFinder {
        SortedSet<GroupId> of(NodeId node, Predicate<ReplicaStatus> isAsked);
    }

    public MembershipChecker(GroupFinder groups) {
        this.groups = groups;
    }

    /** Notes a list of nodes that some node has. */
    public void known(NodeList nodes) {
        if (nodes.version() >= newest.version()) {
            newest = nodes;
        }
    }

    /** Returns whether the name is in the newest list of nodes that any node has seen. */
    public boolean isListed(String name) {
        return newest.named(name).isPresent();
    }

    /** Returns whether the list of nodes has changed since the cluster was formed. */
    public boolean hasChanged() {
        return newest.version() > 0;
    }

    /** Notes that a node which has run loses its disk. */
    public void diskLost(ClusterNode node) {
        initialClusters.remove(node.name());
        forgotten
                .computeIfAbsent(node.node(), _ -> new TreeSet<>())
                .addAll(groups.of(node.node(), _ -> true));
        if (initialClusters.isEmpty()) {
            newest = new NodeList(0, List.of());
        }
    }

    /** Notes that a node has an earlier disk again. Other nodes refuse it by its incarnations. */
    public void diskRestored(NodeId node) {
        forgotten.remove(node);
    }

    /**
     * Returns the guarantee that a node breaks by entering.
     *
     * @param nodes the node's own list of nodes
     * @param lastGroupLost up to which its replicas wait to be readmitted
     */
    public Optional<String> enters(
            ClusterNode node,
            InitialCluster initialCluster,
            NodeList nodes,
            OptionalLong lastGroupLost) {
        Optional<String> broken =
                secondCluster(node, initialCluster)
                        .or(() -> secondIdentity(node, nodes))
                        .or(() -> forgottenVotes(node, lastGroupLost));
        initialClusters.put(node.name(), initialCluster);
        forgotten.remove(node.node());
        return broken;
    }

    private Optional<String> secondCluster(ClusterNode node, InitialCluster initialCluster) {
        return initialClusters.entrySet().stream()
                .filter(other -> !other.getValue().equals(initialCluster))
                .findFirst()
                .map(other ->
                        "the nodes must form one cluster, but %s belongs to cluster %s and %s to cluster %s"
                                .formatted(
                                        node.name(),
                                        initialCluster.clusterId(),
                                        other.getKey(),
                                        other.getValue().clusterId()));
    }

    private Optional<String> secondIdentity(ClusterNode node, NodeList nodes) {
        return newest.named(node.name())
                .filter(listed ->
                        newest.version() == nodes.version() && !listed.node().equals(node.node()))
                .map(listed ->
                        "a name must belong to one node, but %s runs as %s, and the cluster knows it as %s"
                                .formatted(node.name(), node.node(), listed.node()));
    }

    private Optional<String> forgottenVotes(ClusterNode node, OptionalLong lastGroupLost) {
        SortedSet<GroupId> before = forgotten.get(node.node());
        if (before == null) {
            return Optional.empty();
        }
        String promise = "a node with a new disk must not vote until its leaders readmit it, but ";
        if (lastGroupLost.isEmpty()) {
            return Optional.of(promise + node.name() + " does not know that its disk is new");
        }
        return groups.of(node.node(), ReplicaStatus::serves).stream()
                .filter(group ->
                        before.contains(group) && group.value() > lastGroupLost.getAsLong())
                .findFirst()
                .map(group ->
                        promise + node.name() + " does not know that it was a member of " + group);
    }
}
