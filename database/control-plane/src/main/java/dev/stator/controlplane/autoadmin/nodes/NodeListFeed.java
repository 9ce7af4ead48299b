package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.memds.MemDsFeed;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.MetadataMessage.PushNodes;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Sends the list of nodes to the nodes: to all at once when it changes, and then to one after the
 * other (constant work). The founding list is never sent, because every node knows it.
 */
final class NodeListFeed {
    private final AdminContext context;
    private NodeList told;
    private int next;
    private long tellAtNanos;

    NodeListFeed(AdminContext context, List<ClusterNode> founders) {
        this.context = context;
        this.told = new NodeList(0, founders);
        this.tellAtNanos = context.nowNanos();
    }

    /** Sends a changed list to all nodes, including those that it has removed. */
    void become(NodeList nodes) {
        if (nodes.version() != told.version()) {
            Set<ClusterNode> all = new LinkedHashSet<>(told.nodes());
            all.addAll(nodes.nodes());
            told = nodes;
            all.stream()
                    .map(ClusterNode::node)
                    .distinct()
                    .forEach(node -> tell(Address.admin(node)));
        }
    }

    void tick() {
        if (told.version() > 0 && tellAtNanos - context.nowNanos() <= 0) {
            tellAtNanos = context.nowNanos() + MemDsFeed.INTERVAL_NANOS;
            next = (next + 1) % told.nodes().size();
            tell(Address.admin(told.nodes().get(next).node()));
        }
    }

    /** Tells a removed node that still reports replicas that it was removed. */
    void heard(NodeId node) {
        if (told.version() > 0 && told.find(node).isEmpty()) {
            tell(Address.admin(node));
        }
    }

    private void tell(Address node) {
        context.send(node, new PushNodes(told));
    }
}
