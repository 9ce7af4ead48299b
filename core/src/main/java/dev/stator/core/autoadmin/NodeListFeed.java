package dev.stator.core.autoadmin;

import dev.stator.core.wire.Address;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.MetadataMessage.PushNodes;
import dev.stator.core.wire.NodeList;
import dev.stator.replication.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells the nodes who they are: all of them at once when that changes, and one in turn after that
 * (constant work). Nothing is told of the nodes that the cluster began with: everybody knows them.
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

    /** Also those that are nodes no more are told. */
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

    /** A node that has replicas: perhaps it has not heard that it is none any more. */
    void heard(NodeId node) {
        if (told.version() > 0 && told.find(node).isEmpty()) {
            tell(Address.admin(node));
        }
    }

    private void tell(Address node) {
        context.send(node, new PushNodes(told));
    }
}
