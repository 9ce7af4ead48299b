package dev.stator.protocol.nodes;

import dev.stator.generator.BytesMin;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.encoding.Fields;

/** Encodes nodes for messages and for the file of known nodes. */
public final class NodeFields {
    /** The size of an id, three empty strings and the flags. */
    public static final int NODE_BYTES_MIN = Fields.NODE_BYTES + 4;

    /** The lowest bit of the flags. The roles follow it, with zero for all roles. */
    private static final int DRAINING = 1;

    private static final int ROLES_SHIFT = 1;

    /** The bit above the roles: the name of a rack follows. */
    private static final int HAS_RACK = 1 << 5;

    /** The next bit: the address for clients follows, after any rack. */
    private static final int HAS_CLIENT_URL = 1 << 6;

    private NodeFields() {}

    public static void write(BinaryWriter writer, ClusterNode node) {
        Fields.writeNode(writer, node.node());
        writer.writeString(node.zone());
        writer.writeString(node.name());
        writer.writeString(node.rpc());
        boolean hasRack = !node.rack().isEmpty();
        boolean hasClientUrl = !node.clientUrl().isEmpty();
        writer.writeByte(
                (node.isDraining() ? DRAINING : 0)
                        | node.roles().code() << ROLES_SHIFT
                        | (hasRack ? HAS_RACK : 0)
                        | (hasClientUrl ? HAS_CLIENT_URL : 0));
        if (hasRack) {
            writer.writeString(node.rack());
        }
        if (hasClientUrl) {
            writer.writeString(node.clientUrl());
        }
    }

    @BytesMin(NODE_BYTES_MIN)
    public static ClusterNode readNode(BinaryReader reader) {
        ClusterNode node =
                new ClusterNode(
                        Fields.readNode(reader),
                        reader.readString(),
                        reader.readString(),
                        reader.readString(),
                        false);
        int rest = reader.readByte();
        return node.withDraining((rest & DRAINING) != 0)
                .as(NodeRoles.ofCode((rest & ~(HAS_RACK | HAS_CLIENT_URL)) >> ROLES_SHIFT))
                .inRack((rest & HAS_RACK) == 0 ? "" : reader.readString())
                .withClientUrl((rest & HAS_CLIENT_URL) == 0 ? "" : reader.readString());
    }

    public static void write(BinaryWriter writer, NodeList nodes) {
        writer.writeVarint(nodes.version());
        Fields.writeList(writer, nodes.nodes(), NodeFields::write);
    }

    public static NodeList readNodes(BinaryReader reader) {
        return new NodeList(
                reader.readVarint(), Fields.readList(reader, NODE_BYTES_MIN, NodeFields::readNode));
    }
}
