package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes the nodes of the cluster as a list of maps in their item. This is a stored format: every
 * earlier version must stay readable.
 *
 * <pre>
 * Node, Zone, Name, Rpc
 * Leaves            true; only if the node is drained
 * Roles             their names; only if the node lacks a role
 * Rack              only if one is declared
 * ClientUrl         only if one is published
 * </pre>
 */
final class NodeItems {
    private static final String ZONE = "Zone";
    private static final String NAME = "Name";
    private static final String RPC = "Rpc";
    private static final String DRAINING = "Leaves";
    private static final String ROLES = "Roles";
    private static final String RACK = "Rack";
    private static final String CLIENT_URL = "ClientUrl";

    private NodeItems() {}

    static AttributeValue encode(List<ClusterNode> nodes) {
        List<AttributeValue> encoded = new ArrayList<>();
        for (ClusterNode node : nodes) {
            AttributesBuilder entry = new AttributesBuilder();
            entry.put(SystemItems.NODE, new AttributeValue.B(SystemItems.encode(node.node())));
            entry.put(ZONE, new AttributeValue.S(node.zone()));
            entry.put(NAME, new AttributeValue.S(node.name()));
            entry.put(RPC, new AttributeValue.S(node.rpc()));
            if (node.isDraining()) {
                entry.put(DRAINING, new AttributeValue.Bool(true));
            }
            if (!node.roles().equals(NodeRoles.ALL)) {
                entry.put(ROLES, encode(node.roles()));
            }
            if (!node.rack().isEmpty()) {
                entry.put(RACK, new AttributeValue.S(node.rack()));
            }
            if (!node.clientUrl().isEmpty()) {
                entry.put(CLIENT_URL, new AttributeValue.S(node.clientUrl()));
            }
            encoded.add(entry.toMap());
        }
        return new AttributeValue.L(encoded);
    }

    static List<ClusterNode> decode(List<AttributeValue> encoded) {
        List<ClusterNode> nodes = new ArrayList<>();
        for (AttributeValue element : encoded) {
            if (!(element instanceof AttributeValue.M(var entries))) {
                throw new MalformedEncodingException("not a node of the cluster");
            }
            Item entry = new Item(entries);
            nodes.add(
                    new ClusterNode(
                            SystemItems.node(entry),
                            SystemItems.string(entry, ZONE),
                            SystemItems.string(entry, NAME),
                            SystemItems.string(entry, RPC),
                            entry.get(DRAINING) != null,
                            roles(SystemItems.list(entry, ROLES)),
                            entry.get(RACK) == null ? "" : SystemItems.string(entry, RACK),
                            entry.get(CLIENT_URL) == null
                                    ? ""
                                    : SystemItems.string(entry, CLIENT_URL)));
        }
        return nodes;
    }

    private static AttributeValue encode(NodeRoles roles) {
        List<AttributeValue> words = new ArrayList<>();
        roles.roles().forEach(role -> words.add(new AttributeValue.S(role.word())));
        return new AttributeValue.L(words);
    }

    private static NodeRoles roles(List<AttributeValue> words) {
        List<NodeRole> roles = new ArrayList<>();
        for (AttributeValue word : words) {
            roles.add(role(word));
        }
        return roles.isEmpty() ? NodeRoles.ALL : new NodeRoles(roles);
    }

    private static NodeRole role(AttributeValue word) {
        Optional<NodeRole> role =
                word instanceof AttributeValue.S(String text)
                        ? NodeRole.of(text)
                        : Optional.empty();
        return role.orElseThrow(() -> new MalformedEncodingException("not a role: " + word));
    }
}
