package dev.stator.protocol.admission;

import dev.stator.model.table.TableId;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which GAC node has the buckets of a table or index, and which nodes are its fallbacks.
 * The nodes are those of MemDS. Each table has its own order of them, by rendezvous hashing: a node
 * that comes or goes moves only its own tables, and these spread evenly over the others.
 */
public final class GacRing {
    private final List<NodeId> nodes;

    public GacRing(List<ClusterNode> cluster) {
        this.nodes =
                NodeList.with(NodeRole.MEMDS, cluster).stream().map(ClusterNode::node).toList();
    }

    /** Returns all nodes in the order in which every router tries them. */
    public List<NodeId> nodesFor(TableId owner) {
        return nodes.stream().sorted(Comparator.comparingLong(node -> rank(node, owner))).toList();
    }

    boolean has(NodeId node) {
        return nodes.contains(node);
    }

    private static long rank(NodeId node, TableId owner) {
        return mix(mix(mix(owner.value()) ^ node.high()) ^ node.low());
    }

    /** The finalizer of MurmurHash3. Routers of all versions must agree on it. */
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 33)) * 0xFF51AFD7ED558CCDL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xC4CEB9FE1A85EC53L;
        return mixed ^ (mixed >>> 33);
    }
}
