package dev.stator.core.wire;

import dev.stator.core.wire.AdminMessage.AdminAnswer;
import dev.stator.core.wire.AdminMessage.AdminCall;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.TableDescriptor;
import java.util.Optional;

/**
 * What auto-admin is asked, and its answers. Tables and streams are encoded here, and each other
 * subject in a codec of its own. The kinds of requests are distinct among all these codecs, and so
 * are those of responses.
 */
final class AdminCodec {
    private static final int CALL = 1;
    private static final int ANSWER = 2;

    private static final int CREATE_TABLE = 1;
    private static final int DESCRIBE_TABLE = 2;
    private static final int DELETE_TABLE = 3;
    private static final int UPDATE_TABLE = 4;
    private static final int LIST_TABLES = 5;
    private static final int CREATE_TABLE_WITH_POLICY = 6;
    private static final int DESCRIBE_POLICY = 7;
    private static final int CHANGE_POLICY = 8;

    private static final int DESCRIBE_STREAM = 9;
    private static final int LIST_STREAMS = 10;
    private static final int DESCRIBE_STREAM_SHARDS = 19;
    private static final int LIST_STREAM_TAGS = 20;
    private static final int CHANGE_STREAM_TAGS = 21;
    private static final int DESCRIBE_STREAM_POLICY = 22;
    private static final int CHANGE_STREAM_POLICY = 23;
    private static final int DESCRIBE_ARCHIVE = 32;

    private static final int TABLE = 1;
    private static final int TABLE_NAMES = 2;
    private static final int FAILED = 3;
    private static final int NOT_LEADER = 4;
    private static final int TABLE_WITH_CONTENTS = 5;
    private static final int POLICY = 6;
    private static final int STREAM = 7;
    private static final int STREAM_NAMES = 8;
    private static final int STREAM_WITH_LATER_SHARDS = 13;
    private static final int NAMED_STREAM = 16;
    private static final int TAGS = 17;
    private static final int ARCHIVE = 25;

    private AdminCodec() {}

    static void write(BinaryWriter writer, AdminMessage message) {
        switch (message) {
            case AdminCall(long callId, var request) -> {
                writer.writeByte(CALL);
                writer.writeVarint(callId);
                write(writer, request);
            }
            case AdminAnswer(long callId, var response) -> {
                writer.writeByte(ANSWER);
                writer.writeVarint(callId);
                write(writer, response);
            }
        }
    }

    static AdminMessage read(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case CALL -> new AdminCall(reader.readVarint(), readRequest(reader));
            case ANSWER -> new AdminAnswer(reader.readVarint(), readResponse(reader));
            default -> throw Fields.unknown("kind of admin message", kind);
        };
    }

    private static void write(BinaryWriter writer, AdminRequest request) {
        switch (request) {
            case AdminRequest.CreateTable(var table, var policy) -> {
                writer.writeByte(policy.isPresent() ? CREATE_TABLE_WITH_POLICY : CREATE_TABLE);
                Fields.writeTable(writer, table);
                policy.ifPresent(writer::writeString);
            }
            case AdminRequest.DescribeArchive(boolean checksObjects) -> {
                writer.writeByte(DESCRIBE_ARCHIVE);
                writer.writeBoolean(checksObjects);
            }
            case AdminRequest.DescribePolicy(var accountId, var tableName) ->
                    start(writer, DESCRIBE_POLICY, accountId, tableName);
            case AdminRequest.ChangePolicy(
                            var accountId,
                            var tableName,
                            var policy,
                            var expectedRevisionId) -> {
                start(writer, CHANGE_POLICY, accountId, tableName);
                Fields.writeOptional(writer, policy, BinaryWriter::writeString);
                Fields.writeOptional(writer, expectedRevisionId, BinaryWriter::writeString);
            }
            case AdminRequest.DescribeTable(var accountId, var tableName) ->
                    start(writer, DESCRIBE_TABLE, accountId, tableName);
            case AdminRequest.DeleteTable(var accountId, var tableName) ->
                    start(writer, DELETE_TABLE, accountId, tableName);
            case AdminRequest.UpdateTable(var accountId, var tableName, var change) -> {
                start(writer, UPDATE_TABLE, accountId, tableName);
                TableChangeCodec.write(writer, change);
            }
            case AdminRequest.DescribeStream(var accountId, var stream) -> {
                writer.writeByte(DESCRIBE_STREAM);
                writer.writeString(accountId);
                StreamFields.write(writer, stream);
            }
            case AdminRequest.DescribeStreamShards describe ->
                    writeDescribeStreamShards(writer, describe);
            case AdminRequest.ListStreams list -> writeListStreams(writer, list);
            case AdminRequest.AboutNodes about -> NodeAdminCodec.write(writer, about);
            case AdminRequest.AboutRecovery about -> RecoveryCodec.write(writer, about);
            case AdminRequest.RestoreCluster restore -> ClusterRestoreCodec.write(writer, restore);
            case AdminRequest.AboutTransfers about -> TransferCodec.write(writer, about);
            case AdminRequest.AboutBackups about -> BackupCodec.write(writer, about);
            case AdminRequest.AboutJobs about -> RecoveryCodec.write(writer, about);
            case AdminRequest.ListInsights list -> ConsumptionCodec.write(writer, list);
            case AdminRequest.AboutThrottling about -> ThrottlingCodec.write(writer, about);
            case AdminRequest.AboutStreamResource about -> write(writer, about);
            case AdminRequest.ListTables(var accountId, var startAfter, int limit) -> {
                writer.writeByte(LIST_TABLES);
                writer.writeString(accountId);
                Fields.writeOptional(writer, startAfter, BinaryWriter::writeString);
                writer.writeZigzag(limit);
            }
        }
    }

    private static void start(BinaryWriter writer, int kind, String accountId, String tableName) {
        writer.writeByte(kind);
        writer.writeString(accountId);
        writer.writeString(tableName);
    }

    private static void writeListStreams(BinaryWriter writer, AdminRequest.ListStreams list) {
        writer.writeByte(LIST_STREAMS);
        writer.writeString(list.accountId());
        Fields.writeOptional(writer, list.tableName(), BinaryWriter::writeString);
        Fields.writeOptional(writer, list.startAfter(), StreamFields::write);
        writer.writeZigzag(list.limit());
    }

    private static void writeDescribeStreamShards(
            BinaryWriter writer, AdminRequest.DescribeStreamShards describe) {
        writer.writeByte(DESCRIBE_STREAM_SHARDS);
        writer.writeString(describe.accountId());
        StreamFields.write(writer, describe.stream());
        StreamFields.write(writer, describe.choice());
    }

    private static void write(BinaryWriter writer, AdminRequest.AboutStreamResource request) {
        writer.writeByte(
                switch (request) {
                    case AdminRequest.ListStreamTags _ -> LIST_STREAM_TAGS;
                    case AdminRequest.ChangeStreamTags _ -> CHANGE_STREAM_TAGS;
                    case AdminRequest.DescribeStreamPolicy _ -> DESCRIBE_STREAM_POLICY;
                    case AdminRequest.ChangeStreamPolicy _ -> CHANGE_STREAM_POLICY;
                });
        writer.writeString(request.accountId());
        StreamFields.write(writer, request.stream());
        if (request instanceof AdminRequest.ChangeStreamTags tags) {
            TableChangeCodec.writeTags(writer, tags.change());
        } else if (request instanceof AdminRequest.ChangeStreamPolicy change) {
            Fields.writeOptional(writer, change.policy(), BinaryWriter::writeString);
            Fields.writeOptional(writer, change.expectedRevisionId(), BinaryWriter::writeString);
        }
    }

    private static AdminRequest readAboutStreamResource(int kind, BinaryReader reader) {
        String accountId = reader.readString();
        StreamName stream = StreamFields.readName(reader);
        return switch (kind) {
            case LIST_STREAM_TAGS -> new AdminRequest.ListStreamTags(accountId, stream);
            case CHANGE_STREAM_TAGS ->
                    new AdminRequest.ChangeStreamTags(
                            accountId, stream, TableChangeCodec.readTags(reader));
            case DESCRIBE_STREAM_POLICY -> new AdminRequest.DescribeStreamPolicy(accountId, stream);
            default ->
                    new AdminRequest.ChangeStreamPolicy(
                            accountId,
                            stream,
                            Fields.readOptional(reader, BinaryReader::readString),
                            Fields.readOptional(reader, BinaryReader::readString));
        };
    }

    private static AdminRequest readRequest(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case CREATE_TABLE -> new AdminRequest.CreateTable(Fields.readTable(reader));
            case CREATE_TABLE_WITH_POLICY ->
                    new AdminRequest.CreateTable(
                            Fields.readTable(reader), Optional.of(reader.readString()));
            case DESCRIBE_POLICY ->
                    new AdminRequest.DescribePolicy(reader.readString(), reader.readString());
            case CHANGE_POLICY ->
                    new AdminRequest.ChangePolicy(
                            reader.readString(),
                            reader.readString(),
                            Fields.readOptional(reader, BinaryReader::readString),
                            Fields.readOptional(reader, BinaryReader::readString));
            case DESCRIBE_TABLE ->
                    new AdminRequest.DescribeTable(reader.readString(), reader.readString());
            case DELETE_TABLE ->
                    new AdminRequest.DeleteTable(reader.readString(), reader.readString());
            case UPDATE_TABLE ->
                    new AdminRequest.UpdateTable(
                            reader.readString(),
                            reader.readString(),
                            TableChangeCodec.readChange(reader));
            case LIST_TABLES ->
                    new AdminRequest.ListTables(
                            reader.readString(),
                            Fields.readOptional(reader, BinaryReader::readString),
                            reader.readZigzag32());
            case DESCRIBE_STREAM ->
                    new AdminRequest.DescribeStream(
                            reader.readString(), StreamFields.readName(reader));
            case DESCRIBE_STREAM_SHARDS ->
                    new AdminRequest.DescribeStreamShards(
                            reader.readString(),
                            StreamFields.readName(reader),
                            StreamFields.readChoice(reader));
            case LIST_STREAMS ->
                    new AdminRequest.ListStreams(
                            reader.readString(),
                            Fields.readOptional(reader, BinaryReader::readString),
                            Fields.readOptional(reader, StreamFields::readName),
                            reader.readZigzag32());
            case LIST_STREAM_TAGS,
                    CHANGE_STREAM_TAGS,
                    DESCRIBE_STREAM_POLICY,
                    CHANGE_STREAM_POLICY ->
                    readAboutStreamResource(kind, reader);
            case DESCRIBE_ARCHIVE -> new AdminRequest.DescribeArchive(reader.readBoolean());
            case ClusterRestoreCodec.REQUEST -> ClusterRestoreCodec.readRequest(reader);
            case TransferCodec.START -> TransferCodec.readStart(reader);
            case TransferCodec.LIST -> TransferCodec.readList(reader);
            case ThrottlingCodec.ADMIN_KIND -> ThrottlingCodec.readRequest(reader);
            case ConsumptionCodec.INSIGHTS -> ConsumptionCodec.readList(reader);
            case BackupCodec.REQUEST -> BackupCodec.readRequest(reader);
            default ->
                    RecoveryCodec.isRequest(kind)
                            ? RecoveryCodec.readRequest(kind, reader)
                            : NodeAdminCodec.readRequest(kind, reader);
        };
    }

    private static void write(BinaryWriter writer, AdminResponse response) {
        switch (response) {
            case AdminResponse.Table(var table, var contents) ->
                    writeTable(writer, table, contents);
            case AdminResponse.Policy(var document, var revisionId) -> {
                writer.writeByte(POLICY);
                Fields.writeOptional(writer, document, BinaryWriter::writeString);
                Fields.writeOptional(writer, revisionId, BinaryWriter::writeString);
            }
            case AdminResponse.TableNames(var names, boolean more) -> {
                writer.writeByte(TABLE_NAMES);
                Fields.writeList(writer, names, BinaryWriter::writeString);
                writer.writeBoolean(more);
            }
            case AdminResponse.Stream(var stream) -> writeStream(writer, stream);
            case AdminResponse.NamedStream(var stream, long sinceMillis) -> {
                writer.writeByte(NAMED_STREAM);
                StreamFields.write(writer, stream);
                writer.writeVarint(sinceMillis);
            }
            case AdminResponse.Tags(var tags) -> {
                writer.writeByte(TAGS);
                Fields.writeMap(writer, tags, BinaryWriter::writeString);
            }
            case AdminResponse.StreamNames(var names, boolean more) -> {
                writer.writeByte(STREAM_NAMES);
                Fields.writeList(writer, names, StreamFields::write);
                writer.writeBoolean(more);
            }
            case AdminResponse.Recovery recovery -> RecoveryCodec.write(writer, recovery);
            case AdminResponse.ClusterPlan plan -> ClusterRestoreCodec.write(writer, plan);
            case AdminResponse.Transfers transfers -> TransferCodec.write(writer, transfers);
            case AdminResponse.Backups backups -> BackupCodec.write(writer, backups);
            case AdminResponse.Losses(var listing) -> BackupCodec.write(writer, listing);
            case AdminResponse.Jobs jobs -> RecoveryCodec.write(writer, jobs);
            case AdminResponse.InsightsList list -> ConsumptionCodec.write(writer, list);
            case AdminResponse.ThrottlingInForce told -> ThrottlingCodec.write(writer, told);
            case AdminResponse.Archive(var archive) -> writeArchive(writer, archive);
            case AdminResponse.OfWatch told -> WatchCodec.write(writer, told);
            case AdminResponse.OfNodes nodes -> NodeAdminCodec.write(writer, nodes);
            case AdminResponse.Failed(var error) -> {
                writer.writeByte(FAILED);
                ErrorCodec.write(writer, error);
            }
            case AdminResponse.NotLeader(var leader) -> {
                writer.writeByte(NOT_LEADER);
                Fields.writeOptional(writer, leader, Fields::writeNode);
            }
        }
    }

    private static void writeTable(
            BinaryWriter writer, TableDescriptor table, TableContents contents) {
        boolean counted = !contents.equals(TableContents.NONE);
        writer.writeByte(counted ? TABLE_WITH_CONTENTS : TABLE);
        Fields.writeTable(writer, table);
        if (counted) {
            Fields.writeContents(writer, contents.table());
            Fields.writeMap(writer, contents.indexes(), Fields::writeContents);
        }
    }

    private static void writeStream(BinaryWriter writer, StreamDescriptor stream) {
        if (stream.isAsItBegan()) {
            writer.writeByte(STREAM);
            StreamFields.writeAsItBegan(writer, stream);
        } else {
            writer.writeByte(STREAM_WITH_LATER_SHARDS);
            StreamFields.write(writer, stream);
        }
    }

    private static AdminResponse readResponse(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case TABLE -> new AdminResponse.Table(Fields.readTable(reader), TableContents.NONE);
            case TABLE_WITH_CONTENTS ->
                    new AdminResponse.Table(
                            Fields.readTable(reader),
                            new TableContents(
                                    Fields.readContents(reader),
                                    Fields.readMap(reader, Fields::readContents)));
            case POLICY ->
                    new AdminResponse.Policy(
                            Fields.readOptional(reader, BinaryReader::readString),
                            Fields.readOptional(reader, BinaryReader::readString));
            case TABLE_NAMES ->
                    new AdminResponse.TableNames(
                            Fields.readList(reader, 1, BinaryReader::readString),
                            reader.readBoolean());
            case STREAM -> new AdminResponse.Stream(StreamFields.readAsItBegan(reader));
            case STREAM_WITH_LATER_SHARDS ->
                    new AdminResponse.Stream(StreamFields.readStream(reader));
            case NAMED_STREAM ->
                    new AdminResponse.NamedStream(
                            StreamFields.readStream(reader), reader.readVarint());
            case TAGS -> new AdminResponse.Tags(Fields.readMap(reader, BinaryReader::readString));
            case STREAM_NAMES ->
                    new AdminResponse.StreamNames(
                            Fields.readList(reader, 2, StreamFields::readName),
                            reader.readBoolean());
            case ARCHIVE -> new AdminResponse.Archive(ArchiveListingCodec.read(reader));
            case RecoveryCodec.RECOVERY -> RecoveryCodec.readRecovery(reader);
            case ClusterRestoreCodec.RESPONSE -> ClusterRestoreCodec.readResponse(reader);
            case TransferCodec.TRANSFERS -> TransferCodec.readTransfers(reader);
            case BackupCodec.BACKUPS -> BackupCodec.readBackups(reader);
            case BackupCodec.LOSSES -> new AdminResponse.Losses(BackupCodec.readLosses(reader));
            case RecoveryCodec.JOBS -> RecoveryCodec.readJobs(reader);
            case ConsumptionCodec.INSIGHTS -> ConsumptionCodec.readInsights(reader);
            case ThrottlingCodec.ADMIN_KIND -> ThrottlingCodec.readResponse(reader);
            case FAILED -> new AdminResponse.Failed(ErrorCodec.read(reader));
            case NOT_LEADER ->
                    new AdminResponse.NotLeader(Fields.readOptional(reader, Fields::readNode));
            case WatchCodec.HISTORY, WatchCodec.ALARMS -> WatchCodec.readResponse(kind, reader);
            default -> NodeAdminCodec.readResponse(kind, reader);
        };
    }

    private static void writeArchive(BinaryWriter writer, ArchiveListing archive) {
        writer.writeByte(ARCHIVE);
        ArchiveListingCodec.write(writer, archive);
    }
}
