package dev.stator.protocol.nodes;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.Fields;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The nodes of a cluster, as the system group has them.
 *
 * @param version rises with every change; zero for the initial nodes
 */
public record NodeList(long version, List<ClusterNode> nodes) {
    public NodeList {
        nodes = List.copyOf(nodes);
    }

    private static final int FORM = 1;

    public byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        out.writeByte(FORM);
        NodeFields.write(out, this);
        return out.toByteArray();
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws MalformedEncodingException if it is not that
     */
    public static NodeList decode(byte[] bytes) {
        BinaryReader in = new BinaryReader(bytes);
        int form = in.readByte();
        if (form != FORM) {
            throw Fields.unknown("form of a list of nodes", form);
        }
        NodeList nodes = NodeFields.readNodes(in);
        in.expectEnd();
        return nodes;
    }

    public Optional<ClusterNode> named(String name) {
        return nodes.stream().filter(known -> known.name().equals(name)).findFirst();
    }

    public Optional<ClusterNode> find(NodeId node) {
        return nodes.stream().filter(known -> known.node().equals(node)).findFirst();
    }

    /** Returns the nodes that have a role, in their order. */
    public static List<ClusterNode> with(NodeRole role, List<ClusterNode> nodes) {
        return nodes.stream().filter(node -> node.has(role)).toList();
    }

    /** Returns the required roles that only this node has. */
    public List<NodeRole> rolesOnlyOf(ClusterNode only) {
        List<NodeRoles> others =
                nodes.stream()
                        .filter(node -> !node.node().equals(only.node()))
                        .map(ClusterNode::roles)
                        .toList();
        return NodeRoles.missingAmong(others).stream().filter(only::has).toList();
    }

    /** Returns the next version, in which this node replaces the one with its id. */
    public NodeList with(ClusterNode changed) {
        return new NodeList(
                version + 1,
                nodes.stream()
                        .map(node -> node.node().equals(changed.node()) ? changed : node)
                        .toList());
    }

    /** The next version, with one node more. */
    public NodeList adding(ClusterNode added) {
        List<ClusterNode> all = new ArrayList<>(nodes);
        all.add(added);
        return new NodeList(version + 1, all);
    }

    /** The next version, without a node. */
    public NodeList without(ClusterNode removed) {
        return new NodeList(
                version + 1, nodes.stream().filter(node -> !node.equals(removed)).toList());
    }
}
