package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.reports.Headroom;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.NodeReport;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Optional;

/** How many replicas each node has, and how many groups it leads. */
final class Occupancy {
    private final AdminContext context;

    /** Only its leader reports the system group's members; no record has them. */
    private final Optional<GroupRoute> system;

    Occupancy(AdminContext context) {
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
    boolean isVacant(NodeId node) {
        return system.isPresent() && replicasOn(node) == 0;
    }

    AdminResponse describe() {
        Headroom headroom = context.usage().headroom();
        return new AdminResponse.Nodes(
                context.records().nodes().nodes().stream()
                        .map(node -> describe(node, headroom))
                        .toList());
    }

    private NodeReport describe(ClusterNode node, Headroom headroom) {
        return new NodeReport(
                node,
                context.failures().isAway(node.node()),
                replicasOn(node.node()),
                ledBy(node.node()),
                headroom.of(node.node()));
    }
}
