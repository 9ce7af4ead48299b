package dev.stator.core.wire;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.List;

/** Encodes the part of {@link AdminCodec}'s messages that is about nodes and their replicas. */
final class NodeAdminCodec {
    private static final int LIST_NODES = 11;
    private static final int DRAIN_NODE = 12;
    private static final int ADD_NODE = 13;
    private static final int REMOVE_NODE = 14;
    private static final int LIST_GROUPS = 15;
    private static final int LIST_EVENTS = 16;
    private static final int REPLACE_NODE = 17;
    private static final int LIST_PARTITIONS = 18;
    private static final int COUNT_REPLICAS = 24;
    private static final int DESCRIBE_REPLICAS = 25;
    private static final int NOTE_EVENT = 26;
    private static final int DESCRIBE_SCRUBS = 27;
    private static final int DESCRIBE_HEAT = 130;
    private static final int NODES = 9;
    private static final int NODE_ADDED = 10;
    private static final int GROUPS = 11;
    private static final int EVENTS = 12;
    private static final int NODES_WITH_USAGE = 14;
    private static final int PARTITIONS = 15;
    private static final int REPLICA_COUNTS = 18;
    private static final int REPLICAS = 19;
    private static final int SCRUBS = 20;
    private static final int HEAT = 130;

    private NodeAdminCodec() {}

    static void write(BinaryWriter writer, AdminRequest.AboutNodes request) {
        switch (request) {
            case AdminRequest.ListNodes _ -> writer.writeByte(LIST_NODES);
            case AdminRequest.ListGroups(long after, int limit) -> {
                writer.writeByte(LIST_GROUPS);
                writer.writeVarint(after);
                writer.writeVarint(limit);
            }
            case AdminRequest.ListPartitions(long after) -> {
                writer.writeByte(LIST_PARTITIONS);
                writer.writeVarint(after);
            }
            case AdminRequest.ToEachWatch question -> WatchCodec.write(writer, question);
            case AdminRequest.DescribeConsumption asked -> ConsumptionCodec.write(writer, asked);
            case AdminRequest.DescribeHeat(var accountId, var table, int seconds) -> {
                writer.writeByte(DESCRIBE_HEAT);
                writer.writeString(accountId);
                writer.writeString(table);
                writer.writeVarint(seconds);
            }
            case AdminRequest.ListEvents _ -> writer.writeByte(LIST_EVENTS);
            case AdminRequest.CountReplicas _ -> writer.writeByte(COUNT_REPLICAS);
            case AdminRequest.DescribeScrubs(var groups, var order) -> {
                writer.writeByte(DESCRIBE_SCRUBS);
                Fields.writeList(writer, groups, Fields::writeGroup);
                order.write(writer);
            }
            case AdminRequest.DescribeReplicas(var groups) -> {
                writer.writeByte(DESCRIBE_REPLICAS);
                Fields.writeList(writer, groups, Fields::writeGroup);
            }
            case AdminRequest.NoteEvent(var text) -> {
                writer.writeByte(NOTE_EVENT);
                writer.writeString(text);
            }
            case AdminRequest.DrainNode(var name, boolean leaves) -> {
                writer.writeByte(DRAIN_NODE);
                writer.writeString(name);
                writer.writeBoolean(leaves);
            }
            case AdminRequest.AddNode(var node) -> {
                writer.writeByte(ADD_NODE);
                NodeFields.write(writer, node);
            }
            case AdminRequest.ReplaceNode(var name) -> {
                writer.writeByte(REPLACE_NODE);
                writer.writeString(name);
            }
            case AdminRequest.RemoveNode(var name) -> {
                writer.writeByte(REMOVE_NODE);
                writer.writeString(name);
            }
        }
    }

    static AdminRequest readRequest(int kind, BinaryReader reader) {
        return switch (kind) {
            case LIST_NODES -> new AdminRequest.ListNodes();
            case LIST_GROUPS ->
                    new AdminRequest.ListGroups(reader.readVarint(), reader.readVarint32());
            case LIST_PARTITIONS -> new AdminRequest.ListPartitions(reader.readVarint());
            case WatchCodec.HISTORY, WatchCodec.ALARMS -> WatchCodec.readRequest(kind, reader);
            case ConsumptionCodec.CONSUMPTION -> ConsumptionCodec.readDescribe(reader);
            case DESCRIBE_HEAT ->
                    new AdminRequest.DescribeHeat(
                            reader.readString(), reader.readString(), reader.readVarint32());
            case LIST_EVENTS -> new AdminRequest.ListEvents();
            case DRAIN_NODE ->
                    new AdminRequest.DrainNode(reader.readString(), reader.readBoolean());
            case ADD_NODE -> new AdminRequest.AddNode(NodeFields.readNode(reader));
            case REPLACE_NODE -> new AdminRequest.ReplaceNode(reader.readString());
            case REMOVE_NODE -> new AdminRequest.RemoveNode(reader.readString());
            case COUNT_REPLICAS -> new AdminRequest.CountReplicas();
            case DESCRIBE_SCRUBS ->
                    new AdminRequest.DescribeScrubs(
                            Fields.readList(reader, 1, Fields::readGroup), ScrubOrder.read(reader));
            case DESCRIBE_REPLICAS ->
                    new AdminRequest.DescribeReplicas(
                            Fields.readList(reader, 1, Fields::readGroup));
            case NOTE_EVENT -> new AdminRequest.NoteEvent(reader.readString());
            default -> throw Fields.unknown("kind of admin request", kind);
        };
    }

    static void write(BinaryWriter writer, AdminResponse.OfNodes response) {
        switch (response) {
            case AdminResponse.Nodes(var nodes) -> writeNodes(writer, nodes);
            case AdminResponse.Groups(var groups, boolean more) -> {
                writer.writeByte(GROUPS);
                Fields.writeList(writer, groups, NodeFields::write);
                writer.writeBoolean(more);
            }
            case AdminResponse.Partitions(var partitions, boolean more) -> {
                writer.writeByte(PARTITIONS);
                Fields.writeList(writer, partitions, PartitionReport::write);
                writer.writeBoolean(more);
            }
            case AdminResponse.Heat(var map) -> {
                writer.writeByte(HEAT);
                map.write(writer);
            }
            case AdminResponse.Events(var events) -> {
                writer.writeByte(EVENTS);
                Fields.writeList(writer, events, NodeFields::write);
            }
            case AdminResponse.ReplicaCounts counts -> writeCounts(writer, counts);
            case AdminResponse.Consumed consumed -> ConsumptionCodec.write(writer, consumed);
            case AdminResponse.Scrubs scrubs -> writeScrubs(writer, scrubs);
            case AdminResponse.Replicas(var replicas) -> writeReplicas(writer, replicas);
            case AdminResponse.NodeAdded(var nodes) -> {
                writer.writeByte(NODE_ADDED);
                NodeFields.write(writer, nodes);
            }
        }
    }

    private static void writeNodes(BinaryWriter writer, List<AdminMessage.NodeReport> nodes) {
        if (nodes.stream().anyMatch(node -> node.usage().isPresent())) {
            writer.writeByte(NODES_WITH_USAGE);
            Fields.writeList(writer, nodes, NodeFields::writeWithUsage);
        } else {
            writer.writeByte(NODES);
            Fields.writeList(writer, nodes, NodeFields::write);
        }
    }

    private static void writeCounts(BinaryWriter writer, AdminResponse.ReplicaCounts counts) {
        writer.writeByte(REPLICA_COUNTS);
        writer.writeVarint(counts.replicas());
        writer.writeVarint(counts.whole());
        writer.writeVarint(counts.damaged());
        writer.writeVarint(counts.leads());
    }

    private static void writeReplicas(BinaryWriter writer, List<ReplicaReport> replicas) {
        writer.writeByte(REPLICAS);
        Fields.writeList(writer, replicas, ReplicaReport::write);
    }

    private static void writeScrubs(BinaryWriter writer, AdminResponse.Scrubs scrubs) {
        writer.writeByte(SCRUBS);
        writer.writeBoolean(scrubs.isOn());
        Fields.writeList(writer, scrubs.replicas(), ScrubReport::write);
        scrubs.files().write(writer);
    }

    static AdminResponse readResponse(int kind, BinaryReader reader) {
        return switch (kind) {
            case NODES ->
                    new AdminResponse.Nodes(
                            Fields.readList(
                                    reader, NodeFields.NODE_BYTES_MIN, NodeFields::readReport));
            case NODES_WITH_USAGE ->
                    new AdminResponse.Nodes(
                            Fields.readList(
                                    reader,
                                    NodeFields.NODE_BYTES_MIN,
                                    NodeFields::readReportWithUsage));
            case GROUPS ->
                    new AdminResponse.Groups(
                            Fields.readList(
                                    reader, NodeFields.GROUP_BYTES_MIN, NodeFields::readGroup),
                            reader.readBoolean());
            case PARTITIONS ->
                    new AdminResponse.Partitions(
                            Fields.readList(
                                    reader, PartitionReport.BYTES_MIN, PartitionReport::read),
                            reader.readBoolean());
            case HEAT -> new AdminResponse.Heat(HeatMap.read(reader));
            case EVENTS ->
                    new AdminResponse.Events(
                            Fields.readList(
                                    reader, NodeFields.EVENT_BYTES_MIN, NodeFields::readEvent));
            case ConsumptionCodec.CONSUMPTION -> ConsumptionCodec.readConsumed(reader);
            case NODE_ADDED -> new AdminResponse.NodeAdded(NodeFields.readNodes(reader));
            case REPLICA_COUNTS ->
                    new AdminResponse.ReplicaCounts(
                            reader.readVarint32(),
                            reader.readVarint32(),
                            reader.readVarint32(),
                            reader.readVarint32());
            case REPLICAS ->
                    new AdminResponse.Replicas(
                            Fields.readList(reader, ReplicaReport.BYTES_MIN, ReplicaReport::read));
            case SCRUBS ->
                    new AdminResponse.Scrubs(
                            reader.readBoolean(),
                            Fields.readList(reader, ScrubReport.BYTES_MIN, ScrubReport::read),
                            FileReport.read(reader));
            default -> throw Fields.unknown("kind of admin response", kind);
        };
    }
}
