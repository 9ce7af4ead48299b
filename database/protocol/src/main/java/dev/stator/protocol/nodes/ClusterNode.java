package dev.stator.protocol.nodes;

import dev.stator.replication.NodeId;

/**
 * A node of the cluster.
 *
 * @param zone the availability zone it stands in
 * @param name under which operators know it
 * @param rpc where other nodes reach it, as HOST:PORT; empty where they need no address
 * @param isDraining its replicas go to other nodes, and it gets no more
 * @param rack within its zone; empty where none is declared
 */
public record ClusterNode(
        NodeId node,
        String zone,
        String name,
        String rpc,
        boolean isDraining,
        NodeRoles roles,
        String rack) {

    /** One in no rack. */
    public ClusterNode(
            NodeId node,
            String zone,
            String name,
            String rpc,
            boolean isDraining,
            NodeRoles roles) {
        this(node, zone, name, rpc, isDraining, roles, "");
    }

    /** One with all roles. */
    public ClusterNode(NodeId node, String zone, String name, String rpc, boolean isDraining) {
        this(node, zone, name, rpc, isDraining, NodeRoles.ALL);
    }

    /** One that is known by its identity only. */
    public ClusterNode(NodeId node, String zone) {
        this(node, zone, node.toString(), "", false);
    }

    public boolean has(NodeRole role) {
        return roles.has(role);
    }

    /** The same where others reach it there. */
    public ClusterNode at(String address) {
        return new ClusterNode(node, zone, name, address, isDraining, roles, rack);
    }

    public ClusterNode withDraining(boolean wanted) {
        return new ClusterNode(node, zone, name, rpc, wanted, roles, rack);
    }

    /** The same with other roles. */
    public ClusterNode as(NodeRoles others) {
        return new ClusterNode(node, zone, name, rpc, isDraining, others, rack);
    }

    public ClusterNode inRack(String other) {
        return new ClusterNode(node, zone, name, rpc, isDraining, roles, other);
    }

    /** Whether both are declared to be in one rack. Racks of two zones may have the same name. */
    public boolean sharesRackWith(ClusterNode other) {
        return !rack.isEmpty() && rack.equals(other.rack) && zone.equals(other.zone);
    }
}
