package dev.stator.protocol.canary;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes by zone, in the order of the cluster's list. The first node of a zone runs its canary
 * and is its voter. The second runs the canary while the first is unreachable, and never votes.
 */
final class Zones {
    private static final int CANDIDATES = 2;

    private final Map<NodeId, ClusterNode> nodes = new LinkedHashMap<>();
    private final Map<String, List<NodeId>> candidates = new LinkedHashMap<>();

    Zones(List<ClusterNode> listed) {
        for (ClusterNode node : listed) {
            nodes.put(node.node(), node);
            List<NodeId> ofZone = candidates.computeIfAbsent(node.zone(), _ -> new ArrayList<>());
            if (ofZone.size() < CANDIDATES) {
                ofZone.add(node.node());
            }
        }
    }

    List<ClusterNode> nodes() {
        return List.copyOf(nodes.values());
    }

    int size() {
        return nodes.size();
    }

    Optional<ClusterNode> find(NodeId node) {
        return Optional.ofNullable(nodes.get(node));
    }

    /** Returns the nodes that may run a canary. */
    List<NodeId> candidates() {
        return candidates.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the voter of the node's zone. */
    Optional<NodeId> voterOf(NodeId node) {
        return find(node).map(known -> candidates.get(known.zone())).map(List::getFirst);
    }

    boolean isVoter(NodeId node) {
        return voterOf(node).equals(Optional.of(node));
    }

    boolean isMajority(int zones) {
        return zones > candidates.size() / 2;
    }
}
