package dev.stator.core.wire;

import dev.stator.core.wire.MetadataMessage.Branch;
import dev.stator.core.wire.MetadataMessage.GroupContents;
import dev.stator.core.wire.MetadataMessage.GroupProgress;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.core.wire.MetadataMessage.MadeSplit;
import dev.stator.core.wire.MetadataMessage.OwnedPartition;
import dev.stator.core.wire.MetadataMessage.PartitionRoute;
import dev.stator.core.wire.MetadataMessage.Spot;
import dev.stator.core.wire.MetadataMessage.TableEntry;
import dev.stator.core.wire.MetadataMessage.TablePiece;
import dev.stator.core.wire.MetadataMessage.TableSlice;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** What MemDS is told and asked. */
final class MetadataCodec {
    private static final int PUSH_ROUTES = 1;
    private static final int REPLICAS_HELD = 2;
    private static final int PUSH_TABLES = 3;
    private static final int TABLES_TAKEN = 4;
    private static final int FIND_TABLE = 5;
    private static final int TABLE_FOUND = 6;
    private static final int FIND_PARTITION = 7;
    private static final int PARTITION_FOUND = 8;
    private static final int CONTENTS_COUNTED = 9;
    private static final int PUSH_NODES = 10;
    private static final int PROGRESS_TOLD = 11;
    private static final int ASK_USAGE = 12;
    private static final int USAGE_TOLD = 13;
    private static final int PUSH_PIECES = 20;
    private static final int FIND_GROUP = 21;
    private static final int GROUP_FOUND = 22;
    private static final int COMPARE_ROUTES = 23;
    private static final int ROUTES_COMPARED = 24;
    private static final int GROUPS_ENDED = 25;
    private static final int PUSH_SPLITS = 26;

    private static final int SPOT_AT = 1;
    private static final int SPOT_BELOW = 2;

    /** Group, leader, no members, round. */
    private static final int ROUTE_BYTES_MIN = 3 + Fields.NODE_BYTES;

    /** Group, round, nothing counted, no indexes. */
    private static final int CONTENTS_BYTES_MIN = 5;

    /** Group, round, no members. */
    private static final int PROGRESS_BYTES_MIN = 3;

    /** A table is far longer than this; it bounds allocation well enough. */
    private static final int TABLE_BYTES_MIN = 16;

    /** Table, count, no partitions, no routes. */
    private static final int PIECE_BYTES_MIN = 4;

    /** Owner, identifier, all keys, group, no members. */
    private static final int OWNED_BYTES_MIN = 6;

    private static final EnumCode<MemberDescriptor.Role> MEMBER_ROLES =
            EnumCode.of(List.of(MemberDescriptor.Role.STORAGE, MemberDescriptor.Role.LOG));

    private MetadataCodec() {}

    static void write(BinaryWriter writer, MetadataMessage message) {
        switch (message) {
            case MetadataMessage.PushRoutes(var routes) -> {
                writer.writeByte(PUSH_ROUTES);
                Fields.writeList(writer, routes, MetadataCodec::write);
            }
            case MetadataMessage.ReplicasHeld(var groups) -> {
                writer.writeByte(REPLICAS_HELD);
                Fields.writeList(writer, groups, Fields::writeGroup);
            }
            case MetadataMessage.ContentsCounted(var groups) -> {
                writer.writeByte(CONTENTS_COUNTED);
                Fields.writeList(writer, groups, MetadataCodec::write);
            }
            case MetadataMessage.PushTables push -> writePush(writer, PUSH_TABLES, push);
            case MetadataMessage.PushPieces push -> writePieces(writer, push);
            case MetadataMessage.GroupsEnded(var groups) -> writeEnded(writer, groups);
            case MetadataMessage.PushSplits(var splits) -> writeSplits(writer, splits);
            case MetadataMessage.FindGroup question -> writeFindGroup(writer, question);
            case MetadataMessage.GroupFound answer -> writeGroupFound(writer, answer);
            case MetadataMessage.CompareRoutes question -> writeCompare(writer, question);
            case MetadataMessage.RoutesCompared answer -> writeCompared(writer, answer);
            case MetadataMessage.TablesTaken answer -> writeTaken(writer, answer);
            case MetadataMessage.ProgressTold(var groups) -> {
                writer.writeByte(PROGRESS_TOLD);
                Fields.writeList(writer, groups, MetadataCodec::write);
            }
            case MetadataMessage.AskUsage(long callId) -> {
                writer.writeByte(ASK_USAGE);
                writer.writeVarint(callId);
            }
            case MetadataMessage.UsageTold(long callId, var usage) -> {
                writer.writeByte(USAGE_TOLD);
                writer.writeVarint(callId);
                NodeFields.write(writer, usage);
            }
            case MetadataMessage.PushNodes(var nodes) -> {
                writer.writeByte(PUSH_NODES);
                NodeFields.write(writer, nodes);
            }
            case MetadataMessage.FindTable(long callId, var accountId, var tableName) -> {
                writer.writeByte(FIND_TABLE);
                writer.writeVarint(callId);
                writer.writeString(accountId);
                writer.writeString(tableName);
            }
            case MetadataMessage.TableFound(long callId, var table, boolean ready) -> {
                writer.writeByte(TABLE_FOUND);
                writer.writeVarint(callId);
                Fields.writeOptional(writer, table, Fields::writeTable);
                writer.writeBoolean(ready);
            }
            case MetadataMessage.FindPartition(long callId, var table, var spot) -> {
                writer.writeByte(FIND_PARTITION);
                writer.writeVarint(callId);
                write(writer, table);
                write(writer, spot);
            }
            case MetadataMessage.PartitionFound(long callId, var route, boolean ready) -> {
                writer.writeByte(PARTITION_FOUND);
                writer.writeVarint(callId);
                Fields.writeOptional(writer, route, MetadataCodec::write);
                writer.writeBoolean(ready);
            }
        }
    }

    private static void writePieces(BinaryWriter writer, MetadataMessage.PushPieces push) {
        writePush(writer, PUSH_PIECES, push.outlines());
        Fields.writeList(writer, push.pieces(), MetadataCodec::write);
    }

    private static void writeTaken(BinaryWriter writer, MetadataMessage.TablesTaken answer) {
        writer.writeByte(TABLES_TAKEN);
        writer.writeVarint(answer.callId());
        writer.writeVarint(answer.term());
        writer.writeBoolean(answer.ready());
    }

    private static void writeEnded(BinaryWriter writer, GroupRanges groups) {
        writer.writeByte(GROUPS_ENDED);
        groups.write(writer);
    }

    private static void writeSplits(BinaryWriter writer, List<MadeSplit> splits) {
        writer.writeByte(PUSH_SPLITS);
        Fields.writeList(
                writer,
                splits,
                (out, split) -> {
                    Fields.writeGroup(out, split.parent());
                    write(out, split.child());
                });
    }

    private static List<MadeSplit> readSplits(BinaryReader reader) {
        return Fields.readList(
                reader, OWNED_BYTES_MIN, in -> new MadeSplit(Fields.readGroup(in), readOwned(in)));
    }

    private static void write(BinaryWriter writer, OwnedPartition owned) {
        write(writer, owned.owner());
        write(writer, owned.partition());
    }

    private static OwnedPartition readOwned(BinaryReader reader) {
        return new OwnedPartition(readTableId(reader), readPartition(reader));
    }

    private static void writeFindGroup(BinaryWriter writer, MetadataMessage.FindGroup question) {
        writer.writeByte(FIND_GROUP);
        writer.writeVarint(question.callId());
        write(writer, question.table());
        Fields.writeGroup(writer, question.group());
    }

    private static void writeGroupFound(BinaryWriter writer, MetadataMessage.GroupFound answer) {
        writer.writeByte(GROUP_FOUND);
        writer.writeVarint(answer.callId());
        Fields.writeOptional(writer, answer.partition(), MetadataCodec::write);
    }

    private static void writeCompare(BinaryWriter writer, MetadataMessage.CompareRoutes question) {
        writer.writeByte(COMPARE_ROUTES);
        writer.writeVarint(question.callId());
        Fields.writeList(writer, question.branches(), MetadataCodec::write);
    }

    private static void writeCompared(BinaryWriter writer, MetadataMessage.RoutesCompared answer) {
        writer.writeByte(ROUTES_COMPARED);
        writer.writeVarint(answer.callId());
        Fields.writeList(writer, answer.branches(), MetadataCodec::write);
        Fields.writeList(writer, answer.routes(), MetadataCodec::write);
    }

    private static void writePush(BinaryWriter writer, int kind, MetadataMessage.PushTables push) {
        writer.writeByte(kind);
        writer.writeVarint(push.callId());
        writer.writeVarint(push.term());
        writer.writeVarint(push.provenCallId());
        Fields.writeList(writer, push.changed(), MetadataCodec::write);
        Fields.writeList(writer, push.removed(), MetadataCodec::write);
        write(writer, push.slice());
    }

    static MetadataMessage read(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case PUSH_ROUTES -> new MetadataMessage.PushRoutes(readRoutes(reader));
            case REPLICAS_HELD ->
                    new MetadataMessage.ReplicasHeld(Fields.readList(reader, 1, Fields::readGroup));
            case CONTENTS_COUNTED ->
                    new MetadataMessage.ContentsCounted(
                            Fields.readList(
                                    reader, CONTENTS_BYTES_MIN, MetadataCodec::readContents));
            case GROUPS_ENDED -> new MetadataMessage.GroupsEnded(GroupRanges.read(reader));
            case PUSH_SPLITS -> new MetadataMessage.PushSplits(readSplits(reader));
            case PUSH_TABLES -> readPush(reader);
            case PUSH_PIECES ->
                    new MetadataMessage.PushPieces(
                            readPush(reader),
                            Fields.readList(reader, PIECE_BYTES_MIN, MetadataCodec::readPiece));
            case FIND_GROUP ->
                    new MetadataMessage.FindGroup(
                            reader.readVarint(), readTableId(reader), Fields.readGroup(reader));
            case GROUP_FOUND ->
                    new MetadataMessage.GroupFound(
                            reader.readVarint(),
                            Fields.readOptional(reader, MetadataCodec::readPartition));
            case COMPARE_ROUTES ->
                    new MetadataMessage.CompareRoutes(reader.readVarint(), readBranches(reader));
            case ROUTES_COMPARED ->
                    new MetadataMessage.RoutesCompared(
                            reader.readVarint(), readBranches(reader), readRoutes(reader));
            case TABLES_TAKEN ->
                    new MetadataMessage.TablesTaken(
                            reader.readVarint(), reader.readVarint(), reader.readBoolean());
            case PROGRESS_TOLD ->
                    new MetadataMessage.ProgressTold(
                            Fields.readList(
                                    reader, PROGRESS_BYTES_MIN, MetadataCodec::readProgress));
            case ASK_USAGE -> new MetadataMessage.AskUsage(reader.readVarint());
            case USAGE_TOLD ->
                    new MetadataMessage.UsageTold(
                            reader.readVarint(), NodeFields.readUsage(reader));
            case PUSH_NODES -> new MetadataMessage.PushNodes(NodeFields.readNodes(reader));
            case FIND_TABLE ->
                    new MetadataMessage.FindTable(
                            reader.readVarint(), reader.readString(), reader.readString());
            case TABLE_FOUND ->
                    new MetadataMessage.TableFound(
                            reader.readVarint(),
                            Fields.readOptional(reader, Fields::readTable),
                            reader.readBoolean());
            case FIND_PARTITION ->
                    new MetadataMessage.FindPartition(
                            reader.readVarint(), readTableId(reader), readSpot(reader));
            case PARTITION_FOUND ->
                    new MetadataMessage.PartitionFound(
                            reader.readVarint(),
                            Fields.readOptional(reader, MetadataCodec::readPartitionRoute),
                            reader.readBoolean());
            default -> throw Fields.unknown("kind of metadata message", kind);
        };
    }

    private static MetadataMessage.PushTables readPush(BinaryReader reader) {
        return new MetadataMessage.PushTables(
                reader.readVarint(),
                reader.readVarint(),
                reader.readVarint(),
                Fields.readList(reader, TABLE_BYTES_MIN, MetadataCodec::readEntry),
                Fields.readList(reader, 1, MetadataCodec::readTableId),
                readSlice(reader));
    }

    private static void write(BinaryWriter writer, TablePiece piece) {
        write(writer, piece.table());
        writer.writeVarint(piece.partitionCount());
        Fields.writeList(writer, piece.partitions(), MetadataCodec::write);
        Fields.writeList(writer, piece.routes(), MetadataCodec::write);
    }

    private static TablePiece readPiece(BinaryReader reader) {
        return new TablePiece(
                readTableId(reader),
                reader.readVarint(),
                Fields.readList(reader, OWNED_BYTES_MIN, MetadataCodec::readOwned),
                readRoutes(reader));
    }

    private static void write(BinaryWriter writer, PartitionDescriptor partition) {
        writer.writeVarint(partition.partitionId());
        Fields.writeRange(writer, partition.range());
        writer.writeVarint(partition.groupId());
        Fields.writeList(
                writer,
                partition.members(),
                (out, member) -> {
                    out.writeFixed64(member.nodeHigh());
                    out.writeFixed64(member.nodeLow());
                    MEMBER_ROLES.write(out, member.role());
                });
    }

    private static PartitionDescriptor readPartition(BinaryReader reader) {
        return new PartitionDescriptor(
                reader.readVarint(),
                Fields.readRange(reader),
                reader.readVarint(),
                Fields.readList(
                        reader,
                        Fields.MEMBER_BYTES,
                        in ->
                                new MemberDescriptor(
                                        in.readFixed64(),
                                        in.readFixed64(),
                                        MEMBER_ROLES.read(in))));
    }

    private static void write(BinaryWriter writer, Branch branch) {
        writer.writeBytes(branch.prefix());
        writer.writeBytes(branch.digest());
    }

    private static List<Branch> readBranches(BinaryReader reader) {
        return Fields.readList(reader, 2, in -> new Branch(in.readBytes(), in.readBytes()));
    }

    private static List<GroupRoute> readRoutes(BinaryReader reader) {
        return Fields.readList(reader, ROUTE_BYTES_MIN, MetadataCodec::readRoute);
    }

    private static void write(BinaryWriter writer, GroupRoute route) {
        Fields.writeGroup(writer, route.group());
        Fields.writeNode(writer, route.leader());
        Fields.writeMembers(writer, route.members());
        writer.writeVarint(route.ballotRound());
    }

    private static GroupRoute readRoute(BinaryReader reader) {
        return new GroupRoute(
                Fields.readGroup(reader),
                Fields.readNode(reader),
                Fields.readMembers(reader),
                reader.readVarint());
    }

    private static void write(BinaryWriter writer, GroupProgress progress) {
        Fields.writeGroup(writer, progress.group());
        writer.writeVarint(progress.ballotRound());
        writer.writeVarint(progress.missingEntries().size());
        progress.missingEntries()
                .forEach((node, missing) -> {
                    Fields.writeNode(writer, node);
                    writer.writeVarint(missing);
                });
    }

    private static GroupProgress readProgress(BinaryReader reader) {
        GroupId group = Fields.readGroup(reader);
        long ballotRound = reader.readVarint();
        int count = reader.readCount(Fields.NODE_BYTES + 1);
        SequencedMap<NodeId, Long> missing = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            missing.put(Fields.readNode(reader), reader.readVarint());
        }
        return new GroupProgress(group, ballotRound, missing);
    }

    private static void write(BinaryWriter writer, GroupContents contents) {
        Fields.writeGroup(writer, contents.group());
        writer.writeVarint(contents.ballotRound());
        Fields.writeContents(writer, contents.items());
        Fields.writeMap(writer, contents.localIndexes(), Fields::writeContents);
    }

    private static GroupContents readContents(BinaryReader reader) {
        return new GroupContents(
                Fields.readGroup(reader),
                reader.readVarint(),
                Fields.readContents(reader),
                Fields.readMap(reader, Fields::readContents));
    }

    private static void write(BinaryWriter writer, TableEntry entry) {
        Fields.writeTable(writer, entry.table());
        writer.writeVarint(entry.version());
        Fields.writeList(writer, entry.routes(), MetadataCodec::write);
    }

    private static TableEntry readEntry(BinaryReader reader) {
        return new TableEntry(Fields.readTable(reader), reader.readVarint(), readRoutes(reader));
    }

    private static void write(BinaryWriter writer, TableSlice slice) {
        write(writer, slice.after());
        write(writer, slice.upTo());
        Fields.writeList(writer, slice.tables(), MetadataCodec::write);
    }

    private static TableSlice readSlice(BinaryReader reader) {
        return new TableSlice(
                readTableId(reader),
                readTableId(reader),
                Fields.readList(reader, TABLE_BYTES_MIN, MetadataCodec::readEntry));
    }

    private static void write(BinaryWriter writer, TableId table) {
        writer.writeVarint(table.value());
    }

    private static TableId readTableId(BinaryReader reader) {
        return new TableId(reader.readVarint());
    }

    private static void write(BinaryWriter writer, Spot spot) {
        switch (spot) {
            case Spot.At(var key) -> {
                writer.writeByte(SPOT_AT);
                Fields.writeKey(writer, key);
            }
            case Spot.Below(var key) -> {
                writer.writeByte(SPOT_BELOW);
                Fields.writeOptional(writer, key, Fields::writeKey);
            }
        }
    }

    private static Spot readSpot(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case SPOT_AT -> new Spot.At(Fields.readKey(reader));
            case SPOT_BELOW -> new Spot.Below(Fields.readOptional(reader, Fields::readKey));
            default -> throw Fields.unknown("kind of spot", kind);
        };
    }

    private static void write(BinaryWriter writer, PartitionRoute route) {
        Fields.writeGroup(writer, route.group());
        Fields.writeRange(writer, route.range());
        Fields.writeMembers(writer, route.members());
        Fields.writeOptional(writer, route.leader(), Fields::writeNode);
        writer.writeVarint(route.ballotRound());
    }

    private static PartitionRoute readPartitionRoute(BinaryReader reader) {
        return new PartitionRoute(
                Fields.readGroup(reader),
                Fields.readRange(reader),
                Fields.readMembers(reader),
                Fields.readOptional(reader, Fields::readNode),
                reader.readVarint());
    }
}
