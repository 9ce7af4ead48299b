package dev.stator.core.wire;

import dev.stator.core.wire.AdminMessage.ClusterEvent;
import dev.stator.core.wire.AdminMessage.GroupReport;
import dev.stator.core.wire.AdminMessage.MemberReport;
import dev.stator.core.wire.AdminMessage.NodeReport;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.Optional;

/** Nodes of a cluster, within messages. */
final class NodeFields {
    /** Identity, three empty texts, and what else is said of it. */
    static final int NODE_BYTES_MIN = Fields.NODE_BYTES + 4;

    /** Identity, two empty texts, no members. */
    static final int GROUP_BYTES_MIN = 4;

    /** An empty text, role, and entries. */
    private static final int MEMBER_BYTES_MIN = 3;

    /** A time and an empty text. */
    static final int EVENT_BYTES_MIN = 2;

    /** A bit of the last byte of a node; above it stand its roles, zero for all. */
    private static final int LEAVES = 1;

    private static final int ROLES_SHIFT = 1;

    /** The bit above the roles: the name of a rack follows. */
    private static final int HAS_RACK = 1 << 5;

    private NodeFields() {}

    static void write(BinaryWriter writer, ClusterNode node) {
        Fields.writeNode(writer, node.node());
        writer.writeString(node.zone());
        writer.writeString(node.name());
        writer.writeString(node.rpc());
        boolean hasRack = !node.rack().isEmpty();
        writer.writeByte(
                (node.leaves() ? LEAVES : 0)
                        | node.roles().code() << ROLES_SHIFT
                        | (hasRack ? HAS_RACK : 0));
        if (hasRack) {
            writer.writeString(node.rack());
        }
    }

    static ClusterNode readNode(BinaryReader reader) {
        ClusterNode node =
                new ClusterNode(
                        Fields.readNode(reader),
                        reader.readString(),
                        reader.readString(),
                        reader.readString(),
                        false);
        int rest = reader.readByte();
        return node.leaving((rest & LEAVES) != 0)
                .as(NodeRoles.ofCode((rest & ~HAS_RACK) >> ROLES_SHIFT))
                .inRack((rest & HAS_RACK) == 0 ? "" : reader.readString());
    }

    static void write(BinaryWriter writer, NodeUsage usage) {
        writer.writeVarint(usage.freeBytes());
        writer.writeVarint(usage.diskBytes());
        writer.writeVarint(usage.loadPercent());
    }

    static NodeUsage readUsage(BinaryReader reader) {
        return new NodeUsage(reader.readVarint(), reader.readVarint(), reader.readVarint32());
    }

    static void write(BinaryWriter writer, NodeList nodes) {
        writer.writeVarint(nodes.version());
        Fields.writeList(writer, nodes.nodes(), NodeFields::write);
    }

    static NodeList readNodes(BinaryReader reader) {
        return new NodeList(
                reader.readVarint(), Fields.readList(reader, NODE_BYTES_MIN, NodeFields::readNode));
    }

    static void write(BinaryWriter writer, NodeReport report) {
        write(writer, report.node());
        writer.writeBoolean(report.away());
        writer.writeVarint(report.replicas());
        writer.writeVarint(report.leads());
    }

    static NodeReport readReport(BinaryReader reader) {
        return new NodeReport(
                readNode(reader),
                reader.readBoolean(),
                reader.readVarint32(),
                reader.readVarint32(),
                Optional.empty());
    }

    static void writeWithUsage(BinaryWriter writer, NodeReport report) {
        write(writer, report);
        Fields.writeOptional(writer, report.usage(), NodeFields::write);
    }

    static NodeReport readReportWithUsage(BinaryReader reader) {
        NodeReport report = readReport(reader);
        return new NodeReport(
                report.node(),
                report.away(),
                report.replicas(),
                report.leads(),
                Fields.readOptional(reader, NodeFields::readUsage));
    }

    static void write(BinaryWriter writer, GroupReport report) {
        writer.writeVarint(report.group());
        writer.writeString(report.table());
        writer.writeString(report.leader());
        Fields.writeList(
                writer,
                report.members(),
                (to, member) -> {
                    to.writeString(member.node());
                    Fields.writeRole(to, member.role());
                    to.writeVarint(member.missingEntries());
                });
    }

    static GroupReport readGroup(BinaryReader reader) {
        return new GroupReport(
                reader.readVarint(),
                reader.readString(),
                reader.readString(),
                Fields.readList(
                        reader,
                        MEMBER_BYTES_MIN,
                        from ->
                                new MemberReport(
                                        from.readString(),
                                        Fields.readRole(from),
                                        from.readVarint())));
    }

    static void write(BinaryWriter writer, ClusterEvent event) {
        writer.writeVarint(event.atMillis());
        writer.writeString(event.text());
    }

    static ClusterEvent readEvent(BinaryReader reader) {
        return new ClusterEvent(reader.readVarint(), reader.readString());
    }
}
