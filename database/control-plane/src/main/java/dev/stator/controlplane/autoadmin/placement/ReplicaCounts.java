package dev.stator.controlplane.autoadmin.placement;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** How many replicas each node has, or is about to have. */
final class ReplicaCounts {
    private final Map<NodeId, Integer> replicas = new HashMap<>();

    void add(NodeId node) {
        add(node, 1);
    }

    void add(NodeId node, int count) {
        replicas.merge(node, count, Integer::sum);
    }

    int of(NodeId node) {
        return replicas.getOrDefault(node, 0);
    }

    void move(NodeId from, NodeId to) {
        add(from, -1);
        add(to);
    }

    /**
     * Orders nodes by their number of replicas, and then by the number in their rack. A node
     * without a rack counts as a rack of its own. The order holds until the next change.
     *
     * @param all the nodes of the cluster
     */
    Comparator<ClusterNode> fewestFirst(List<ClusterNode> all) {
        Map<List<String>, Integer> racks = new HashMap<>();
        return Comparator.<ClusterNode>comparingInt(node -> of(node.node()))
                .thenComparingInt(node ->
                        node.rack().isEmpty()
                                ? of(node.node())
                                : racks.computeIfAbsent(
                                        List.of(node.zone(), node.rack()), _ -> ofRack(node, all)));
    }

    private int ofRack(ClusterNode node, List<ClusterNode> all) {
        return all.stream().filter(node::sharesRackWith).mapToInt(other -> of(other.node())).sum();
    }
}
