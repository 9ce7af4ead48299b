package dev.stator.core.node.context;

import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.NodeRole;
import dev.stator.replication.Leases;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Notices when another node falls silent, restarts or comes back. Its groups then need a leader, or
 * it needs the messages that it has missed.
 */
public final class PeerWatch {
    private final Leases leases;
    private List<NodeId> nodes;
    private List<NodeId> memDsNodes;
    private List<NodeId> storageNodes;
    private final SequencedMap<NodeId, Long> heard = new TreeMap<>();
    private final SequencedMap<NodeId, Long> exchanging = new TreeMap<>();

    /** The most important change among the nodes since the last look. */
    public enum News {
        NONE,
        /** A node is back, and messages to it may have been lost. */
        BACK,
        /** A node is silent or has restarted, so it may have forgotten what it was told. */
        ANOTHER_RUN
    }

    PeerWatch(Leases leases, List<NodeId> nodes) {
        this.leases = leases;
        this.nodes = nodes;
        this.memDsNodes = nodes;
        this.storageNodes = nodes;
    }

    /** Takes the cluster's new list of nodes. */
    public void become(List<ClusterNode> present) {
        nodes = present.stream().map(ClusterNode::node).toList();
        memDsNodes = with(NodeRole.MEMDS, present);
        storageNodes = with(NodeRole.STORAGE, present);
        leases.know(nodes);
        heard.keySet().retainAll(nodes);
        exchanging.keySet().retainAll(nodes);
    }

    private static List<NodeId> with(NodeRole role, List<ClusterNode> nodes) {
        return NodeList.with(role, nodes).stream().map(ClusterNode::node).toList();
    }

    List<NodeId> nodes() {
        return nodes;
    }

    public List<NodeId> memDsNodes() {
        return memDsNodes;
    }

    /** Returns the storage nodes. One of them leads the system group and runs auto-admin. */
    public List<NodeId> storageNodes() {
        return storageNodes;
    }

    public News look(long nowNanos) {
        News news = News.NONE;
        for (NodeId node : nodes) {
            long run = leases.heardIncarnation(node, nowNanos);
            Long before = heard.put(node, run);
            long since = leases.exchangingSinceNanos(node);
            Long sinceBefore = exchanging.put(node, since);
            if (before != null && before != run) {
                news = News.ANOTHER_RUN;
            } else if (sinceBefore != null && sinceBefore != since && news == News.NONE) {
                news = News.BACK;
            }
        }
        return news;
    }
}
