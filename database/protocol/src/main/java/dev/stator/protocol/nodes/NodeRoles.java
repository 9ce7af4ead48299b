package dev.stator.protocol.nodes;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.Fields;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The roles of one node, one at least, in the order of {@link NodeRole}. A node that stores items
 * hosts log replicas, too, so that {@link NodeRole#LOG} never stands beside {@link
 * NodeRole#STORAGE}.
 */
public record NodeRoles(List<NodeRole> roles) {
    /** The default roles. */
    public static final NodeRoles ALL = of(NodeRole.ROUTER, NodeRole.MEMDS, NodeRole.STORAGE);

    public NodeRoles {
        boolean stores = roles.contains(NodeRole.STORAGE);
        roles =
                roles.stream()
                        .filter(role -> role != NodeRole.LOG || !stores)
                        .distinct()
                        .sorted()
                        .toList();
        if (roles.isEmpty()) {
            throw new IllegalArgumentException("a node without a role");
        }
    }

    public static NodeRoles of(NodeRole... roles) {
        return new NodeRoles(List.of(roles));
    }

    public boolean has(NodeRole role) {
        return roles.contains(role);
    }

    /** Returns whether the node may host storage replicas or log replicas. */
    public boolean hostReplicas() {
        return has(NodeRole.STORAGE) || has(NodeRole.LOG);
    }

    /**
     * Returns whether a node with these roles may have replicas that the other roles cannot host.
     */
    public boolean loseReplicasAs(NodeRoles others) {
        return (has(NodeRole.STORAGE) && !others.has(NodeRole.STORAGE))
                || (hostReplicas() && !others.hostReplicas());
    }

    /** Returns the required roles that none of these nodes has. */
    public static List<NodeRole> missingAmong(Collection<NodeRoles> nodes) {
        return ALL.roles.stream()
                .filter(role -> nodes.stream().noneMatch(node -> node.has(role)))
                .toList();
    }

    @Override
    public String toString() {
        return roles.stream().map(NodeRole::word).collect(Collectors.joining(", "));
    }

    /** Returns a bit for each role that differs from {@link #ALL}, so that the default is zero. */
    public int code() {
        return bits(ALL.roles) ^ bits(roles);
    }

    /**
     * Reads what {@link #code} gave.
     *
     * @throws MalformedEncodingException if it is not that
     */
    public static NodeRoles ofCode(int code) {
        int bits = bits(ALL.roles) ^ code;
        List<NodeRole> roles =
                Stream.of(NodeRole.values()).filter(role -> (bits & role.bit) != 0).toList();
        NodeRoles read = roles.isEmpty() ? ALL : new NodeRoles(roles);
        if (read.code() != code) {
            throw Fields.unknown("roles of a node", code);
        }
        return read;
    }

    private static int bits(List<NodeRole> roles) {
        return roles.stream().mapToInt(role -> role.bit).sum();
    }
}
