package dev.stator.protocol.messages;

import dev.stator.replication.NodeId;

/**
 * The address of a role on a node.
 *
 * @param instance distinguishes several instances of a role, such as the router of each event loop.
 *     It is zero if the node finds the owner from the message's content
 */
public record Address(NodeId node, Role role, int instance) {
    /** The roles that messages go to. */
    public enum Role {
        STORAGE,
        ROUTER,
        MEMDS,
        ADMIN
    }

    public static Address storage(NodeId node) {
        return new Address(node, Role.STORAGE, 0);
    }

    public static Address memDs(NodeId node) {
        return new Address(node, Role.MEMDS, 0);
    }

    public static Address admin(NodeId node) {
        return new Address(node, Role.ADMIN, 0);
    }
}
