package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.NodeReport;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Optional;

/** How many replicas each node has, and how many groups it leads. */
final class NodeOccupancy {
    private final AdminContext context;

    /** Only its leader reports the system group's members; no record has them. */
    private final Optional<GroupRoute> system;

    NodeOccupancy(AdminContext context) {
        this.context = context;
        this.system = context.routes().find(GroupId.SYSTEM);
    }

    int replicasOn(NodeId node) {
        return context.replicas().on(node).size()
                + (system.filter(route -> route.hasMember(node)).isPresent() ? 1 : 0);
    }

    private int ledBy(NodeId node) {
        return context.replicas().ledBy(node)
                + (system.filter(route -> route.leader().equals(node)).isPresent() ? 1 : 0);
    }

    /** Returns whether the node certainly has no replica. */
    boolean isEmpty(NodeId node) {
        return system.isPresent() && replicasOn(node) == 0;
    }

    AdminResponse describe() {
        FreeCapacity freeCapacity = context.usage().freeCapacity();
        return new AdminResponse.Nodes(
                context.records().nodes().nodes().stream()
                        .map(node -> describe(node, freeCapacity))
                        .toList());
    }

    private NodeReport describe(ClusterNode node, FreeCapacity freeCapacity) {
        return new NodeReport(
                node,
                context.failures().isDown(node.node()),
                replicasOn(node.node()),
                ledBy(node.node()),
                freeCapacity.of(node.node()));
    }
}
