package dev.stator.protocol.nodes;

import dev.stator.replication.NodeId;

/**
 * A node of the cluster.
 *
 * @param zone its availability zone
 * @param name the name that operators use
 * @param rpc its address for other nodes, as HOST:PORT; empty if they need none
 * @param isDraining whether its replicas move to other nodes, and it gets no new ones
 * @param rack its rack within the zone; empty if none is declared
 * @param clientUrl the address that the operator has published for clients; empty if none
 */
public record ClusterNode(
        NodeId node,
        String zone,
        String name,
        String rpc,
        boolean isDraining,
        NodeRoles roles,
        String rack,
        String clientUrl) {
    /** Creates a node without a published address. */
    public ClusterNode(
            NodeId node,
            String zone,
            String name,
            String rpc,
            boolean isDraining,
            NodeRoles roles,
            String rack) {
        this(node, zone, name, rpc, isDraining, roles, rack, "");
    }

    /** Creates a node without a rack. */
    public ClusterNode(
            NodeId node,
            String zone,
            String name,
            String rpc,
            boolean isDraining,
            NodeRoles roles) {
        this(node, zone, name, rpc, isDraining, roles, "");
    }

    /** Creates a node with all roles. */
    public ClusterNode(NodeId node, String zone, String name, String rpc, boolean isDraining) {
        this(node, zone, name, rpc, isDraining, NodeRoles.ALL);
    }

    /** Creates a node that is named after its id, and has no address. */
    public ClusterNode(NodeId node, String zone) {
        this(node, zone, node.toString(), "", false);
    }

    public boolean has(NodeRole role) {
        return roles.has(role);
    }

    /** Returns this node with another address. */
    public ClusterNode at(String address) {
        return new ClusterNode(node, zone, name, address, isDraining, roles, rack, clientUrl);
    }

    public ClusterNode withDraining(boolean wanted) {
        return new ClusterNode(node, zone, name, rpc, wanted, roles, rack, clientUrl);
    }

    /** Returns this node with other roles. */
    public ClusterNode as(NodeRoles others) {
        return new ClusterNode(node, zone, name, rpc, isDraining, others, rack, clientUrl);
    }

    public ClusterNode inRack(String other) {
        return new ClusterNode(node, zone, name, rpc, isDraining, roles, other, clientUrl);
    }

    public ClusterNode withClientUrl(String url) {
        return new ClusterNode(node, zone, name, rpc, isDraining, roles, rack, url);
    }

    /** Whether both are declared to be in one rack. Racks of two zones may have the same name. */
    public boolean sharesRackWith(ClusterNode other) {
        return !rack.isEmpty() && rack.equals(other.rack) && zone.equals(other.zone);
    }
}
