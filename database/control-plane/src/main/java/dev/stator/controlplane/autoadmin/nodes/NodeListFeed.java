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
 * other (constant work). The initial list is never sent, because every node knows it.
 */
final class NodeListFeed {
    private final AdminContext context;
    private NodeList published;
    private int next;
    private long sendAtNanos;

    NodeListFeed(AdminContext context, List<ClusterNode> initialNodes) {
        this.context = context;
        this.published = new NodeList(0, initialNodes);
        this.sendAtNanos = context.nowNanos();
    }

    /** Sends a changed list to all nodes, including those that it has removed. */
    void update(NodeList nodes) {
        if (nodes.version() != published.version()) {
            Set<ClusterNode> all = new LinkedHashSet<>(published.nodes());
            all.addAll(nodes.nodes());
            published = nodes;
            all.stream()
                    .map(ClusterNode::node)
                    .distinct()
                    .forEach(node -> sendTo(Address.admin(node)));
        }
    }

    void tick() {
        if (published.version() > 0 && sendAtNanos - context.nowNanos() <= 0) {
            sendAtNanos = context.nowNanos() + MemDsFeed.INTERVAL_NANOS;
            next = (next + 1) % published.nodes().size();
            sendTo(Address.admin(published.nodes().get(next).node()));
        }
    }

    /** Tells a removed node that still reports replicas that it was removed. */
    void onNodeReport(NodeId node) {
        if (published.version() > 0 && published.find(node).isEmpty()) {
            sendTo(Address.admin(node));
        }
    }

    private void sendTo(Address node) {
        context.send(node, new PushNodes(published));
    }
}
