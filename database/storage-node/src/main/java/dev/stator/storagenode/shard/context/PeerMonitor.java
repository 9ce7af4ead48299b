package dev.stator.storagenode.shard.context;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.Leases;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Notices when another node becomes unresponsive, restarts or comes back. Its groups then need a
 * leader, or it needs the messages that it has missed.
 */
public final class PeerMonitor {
    private final Leases leases;
    private List<NodeId> nodes;

    private List<NodeId> storageNodes;
    private final SequencedMap<NodeId, Long> incarnations = new TreeMap<>();
    private final SequencedMap<NodeId, Long> connectedSince = new TreeMap<>();

    PeerMonitor(Leases leases, List<NodeId> nodes) {
        this.leases = leases;
        this.nodes = nodes;

        this.storageNodes = nodes;
    }

    /** Takes the cluster's new list of nodes. */
    public void setNodes(List<ClusterNode> present) {
        nodes = present.stream().map(ClusterNode::node).toList();
        storageNodes =
                NodeList.with(NodeRole.STORAGE, present).stream().map(ClusterNode::node).toList();
        leases.setNodes(nodes);
        incarnations.keySet().retainAll(nodes);
        connectedSince.keySet().retainAll(nodes);
    }

    List<NodeId> nodes() {
        return nodes;
    }

    public List<NodeId> storageNodes() {
        return storageNodes;
    }

    /**
     * Returns whether a node has become unresponsive, restarted or come back since the last check.
     *
     * @param reachableAgain gets each node that may have missed or forgotten earlier messages
     */
    public boolean check(long nowNanos, Consumer<NodeId> reachableAgain) {
        boolean hasChanged = false;
        for (NodeId node : nodes) {
            long incarnation = leases.reachableIncarnation(node, nowNanos);
            Long before = incarnations.put(node, incarnation);
            long since = leases.connectedSinceNanos(node);
            Long sinceBefore = connectedSince.put(node, since);
            hasChanged |=
                    (before != null && before != incarnation)
                            || (sinceBefore != null && sinceBefore != since);
            if (incarnation != 0 && (before == null || before != incarnation)) {
                reachableAgain.accept(node);
            }
        }
        return hasChanged;
    }
}
