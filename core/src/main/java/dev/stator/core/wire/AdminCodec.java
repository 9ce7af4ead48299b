package dev.stator.core.wire;

import dev.stator.core.wire.AdminMessage.AdminAnswer;
import dev.stator.core.wire.AdminMessage.AdminCall;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.AdminMessage.TableChange;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.TableClass;
import dev.stator.model.table.TableDescriptor;
import java.util.List;
import java.util.Optional;

/** What auto-admin is asked, and its answers. */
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
    private static final int LIST_NODES = 11;
    private static final int DRAIN_NODE = 12;
    private static final int ADD_NODE = 13;
    private static final int REMOVE_NODE = 14;
    private static final int LIST_GROUPS = 15;
    private static final int LIST_EVENTS = 16;
    private static final int REPLACE_NODE = 17;
    private static final int LIST_PARTITIONS = 18;
    private static final int DESCRIBE_STREAM_SHARDS = 19;
    private static final int LIST_STREAM_TAGS = 20;
    private static final int CHANGE_STREAM_TAGS = 21;
    private static final int DESCRIBE_STREAM_POLICY = 22;
    private static final int CHANGE_STREAM_POLICY = 23;
    private static final int COUNT_REPLICAS = 24;
    private static final int DESCRIBE_REPLICAS = 25;
    private static final int NOTE_EVENT = 26;
    private static final int DESCRIBE_SCRUBS = 27;
    private static final int DESCRIBE_ARCHIVE = 32;

    private static final int CHANGE_CAPACITY = 1;
    private static final int CHANGE_DELETION_PROTECTION = 2;
    private static final int CHANGE_STORAGE_CLASS = 3;
    private static final int CHANGE_ADD_INDEX = 4;
    private static final int CHANGE_DROP_INDEX = 5;
    private static final int CHANGE_TAGS = 6;
    private static final int CHANGE_WARMTH = 7;
    private static final int CHANGE_INDEX_LIMITS = 8;
    private static final int CHANGE_INDEX_AND_MORE = 9;
    private static final int CHANGE_ENCRYPTION_KEY = 10;

    private static final int CHANGE_STREAM = 11;
    private static final int CHANGE_EXPIRY = 12;

    private static final int TABLE = 1;
    private static final int TABLE_NAMES = 2;
    private static final int FAILED = 3;
    private static final int NOT_LEADER = 4;
    private static final int TABLE_WITH_CONTENTS = 5;
    private static final int POLICY = 6;
    private static final int STREAM = 7;
    private static final int STREAM_NAMES = 8;
    private static final int NODES = 9;
    private static final int NODE_ADDED = 10;
    private static final int GROUPS = 11;
    private static final int EVENTS = 12;
    private static final int STREAM_WITH_LATER_SHARDS = 13;
    private static final int NODES_WITH_USAGE = 14;
    private static final int PARTITIONS = 15;
    private static final int NAMED_STREAM = 16;
    private static final int TAGS = 17;
    private static final int REPLICA_COUNTS = 18;
    private static final int REPLICAS = 19;
    private static final int SCRUBS = 20;
    private static final int ARCHIVE = 25;

    private static final EnumCode<BillingMode> BILLING_MODES =
            EnumCode.of(List.of(BillingMode.PROVISIONED, BillingMode.PAY_PER_REQUEST));
    private static final EnumCode<TableClass> TABLE_CLASSES =
            EnumCode.of(List.of(TableClass.STANDARD, TableClass.STANDARD_INFREQUENT_ACCESS));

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
            case AdminRequest.DescribePolicy(var accountId, var tableName) -> {
                writer.writeByte(DESCRIBE_POLICY);
                writer.writeString(accountId);
                writer.writeString(tableName);
            }
            case AdminRequest.ChangePolicy(
                            var accountId,
                            var tableName,
                            var policy,
                            var expectedRevisionId) -> {
                writer.writeByte(CHANGE_POLICY);
                writer.writeString(accountId);
                writer.writeString(tableName);
                Fields.writeOptional(writer, policy, BinaryWriter::writeString);
                Fields.writeOptional(writer, expectedRevisionId, BinaryWriter::writeString);
            }
            case AdminRequest.DescribeTable(var accountId, var tableName) -> {
                writer.writeByte(DESCRIBE_TABLE);
                writer.writeString(accountId);
                writer.writeString(tableName);
            }
            case AdminRequest.DeleteTable(var accountId, var tableName) -> {
                writer.writeByte(DELETE_TABLE);
                writer.writeString(accountId);
                writer.writeString(tableName);
            }
            case AdminRequest.UpdateTable(var accountId, var tableName, var change) -> {
                writer.writeByte(UPDATE_TABLE);
                writer.writeString(accountId);
                writer.writeString(tableName);
                write(writer, change);
            }
            case AdminRequest.DescribeStream(var accountId, var stream) -> {
                writer.writeByte(DESCRIBE_STREAM);
                writer.writeString(accountId);
                StreamFields.write(writer, stream);
            }
            case AdminRequest.DescribeStreamShards describe ->
                    writeDescribeStreamShards(writer, describe);
            case AdminRequest.ListStreams list -> writeListStreams(writer, list);
            case AdminRequest.AboutNodes about -> write(writer, about);
            case AdminRequest.AboutRecovery about -> RecoveryCodec.write(writer, about);
            case AdminRequest.RestoreCluster restore -> ClusterRestoreCodec.write(writer, restore);
            case AdminRequest.AboutTransfers about -> TransferCodec.write(writer, about);
            case AdminRequest.AboutJobs about -> RecoveryCodec.write(writer, about);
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
            writeTags(writer, tags.change());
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
                    new AdminRequest.ChangeStreamTags(accountId, stream, readTags(reader));
            case DESCRIBE_STREAM_POLICY -> new AdminRequest.DescribeStreamPolicy(accountId, stream);
            default ->
                    new AdminRequest.ChangeStreamPolicy(
                            accountId,
                            stream,
                            Fields.readOptional(reader, BinaryReader::readString),
                            Fields.readOptional(reader, BinaryReader::readString));
        };
    }

    private static void writeTags(BinaryWriter writer, TableChange.Tags change) {
        Fields.writeMap(writer, change.set(), BinaryWriter::writeString);
        Fields.writeList(writer, change.removed(), BinaryWriter::writeString);
    }

    private static TableChange.Tags readTags(BinaryReader reader) {
        return new TableChange.Tags(
                Fields.readMap(reader, BinaryReader::readString),
                Fields.readList(reader, 1, BinaryReader::readString));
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
                            reader.readString(), reader.readString(), readChange(reader));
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
            case ClusterRestoreCodec.REQUEST -> ClusterRestoreCodec.readRequest(reader);
            case TransferCodec.START -> TransferCodec.readStart(reader);
            case TransferCodec.LIST -> TransferCodec.readList(reader);
            default ->
                    RecoveryCodec.isRequest(kind)
                            ? RecoveryCodec.readRequest(kind, reader)
                            : readAboutNodes(kind, reader);
        };
    }

    private static AdminRequest readAboutNodes(int kind, BinaryReader reader) {
        return switch (kind) {
            case LIST_NODES -> new AdminRequest.ListNodes();
            case LIST_GROUPS ->
                    new AdminRequest.ListGroups(reader.readVarint(), reader.readVarint32());
            case LIST_PARTITIONS -> new AdminRequest.ListPartitions(reader.readVarint());
            case DESCRIBE_ARCHIVE -> new AdminRequest.DescribeArchive(reader.readBoolean());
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
            case ThrottlingCodec.ADMIN_KIND -> ThrottlingCodec.readRequest(reader);
            case NOTE_EVENT -> new AdminRequest.NoteEvent(reader.readString());
            default -> throw Fields.unknown("kind of admin request", kind);
        };
    }

    private static void write(BinaryWriter writer, AdminRequest.AboutNodes request) {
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

    private static void write(BinaryWriter writer, TableChange change) {
        switch (change) {
            case TableChange.Capacity(var mode, var throughput, var limits, var indexes) -> {
                writer.writeByte(CHANGE_CAPACITY);
                Fields.writeOptional(writer, mode, BILLING_MODES::write);
                Fields.writeOptional(writer, throughput, TableFields::write);
                Fields.writeOptional(writer, limits, TableFields::write);
                Fields.writeMap(writer, indexes, TableFields::write);
            }
            case TableChange.Warmth(var warm, var indexes) -> {
                writer.writeByte(CHANGE_WARMTH);
                TableFields.write(writer, warm);
                Fields.writeMap(writer, indexes, TableFields::write);
            }
            case TableChange.IndexLimits(var indexes) -> {
                writer.writeByte(CHANGE_INDEX_LIMITS);
                Fields.writeMap(writer, indexes, TableFields::write);
            }
            case TableChange.DeletionProtection(boolean enabled) -> {
                writer.writeByte(CHANGE_DELETION_PROTECTION);
                writer.writeBoolean(enabled);
            }
            case TableChange.StorageClass(var tableClass) -> {
                writer.writeByte(CHANGE_STORAGE_CLASS);
                TABLE_CLASSES.write(writer, tableClass);
            }
            case TableChange.StreamSetting(var viewType) -> {
                writer.writeByte(CHANGE_STREAM);
                Fields.writeOptional(writer, viewType, StreamFields::write);
            }
            case TableChange.ExpirySetting(boolean enabled, var attributeName) -> {
                writer.writeByte(CHANGE_EXPIRY);
                writer.writeBoolean(enabled);
                writer.writeString(attributeName);
            }
            case TableChange.EncryptionKey(var keyArn, boolean isNamedByArn) -> {
                writer.writeByte(CHANGE_ENCRYPTION_KEY);
                Fields.writeOptional(writer, keyArn, BinaryWriter::writeString);
                writer.writeBoolean(isNamedByArn);
            }
            case TableChange.AddIndex(var index, var definitions) -> {
                writer.writeByte(CHANGE_ADD_INDEX);
                TableFields.write(writer, index);
                Fields.writeMap(writer, definitions, TableFields::write);
            }
            case TableChange.DropIndex(var indexName) -> {
                writer.writeByte(CHANGE_DROP_INDEX);
                writer.writeString(indexName);
            }
            case TableChange.IndexAndMore(var index, var more) -> {
                writer.writeByte(CHANGE_INDEX_AND_MORE);
                write(writer, index);
                write(writer, more);
            }
            case TableChange.Tags tags -> {
                writer.writeByte(CHANGE_TAGS);
                writeTags(writer, tags);
            }
        }
    }

    private static TableChange readChange(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case CHANGE_CAPACITY ->
                    new TableChange.Capacity(
                            Fields.readOptional(reader, BILLING_MODES::read),
                            Fields.readOptional(reader, TableFields::readThroughput),
                            Fields.readOptional(reader, TableFields::readLimits),
                            Fields.readMap(reader, TableFields::readThroughput));
            case CHANGE_WARMTH ->
                    new TableChange.Warmth(
                            TableFields.readThroughput(reader),
                            Fields.readMap(reader, TableFields::readThroughput));
            case CHANGE_INDEX_LIMITS ->
                    new TableChange.IndexLimits(Fields.readMap(reader, TableFields::readLimits));
            case CHANGE_DELETION_PROTECTION ->
                    new TableChange.DeletionProtection(reader.readBoolean());
            case CHANGE_STORAGE_CLASS -> new TableChange.StorageClass(TABLE_CLASSES.read(reader));
            case CHANGE_STREAM ->
                    new TableChange.StreamSetting(
                            Fields.readOptional(reader, StreamFields::readViewType));
            case CHANGE_EXPIRY ->
                    new TableChange.ExpirySetting(reader.readBoolean(), reader.readString());
            case CHANGE_ENCRYPTION_KEY ->
                    new TableChange.EncryptionKey(
                            Fields.readOptional(reader, BinaryReader::readString),
                            reader.readBoolean());
            case CHANGE_ADD_INDEX ->
                    new TableChange.AddIndex(
                            TableFields.readIndex(reader),
                            Fields.readMap(reader, TableFields::readType));
            case CHANGE_DROP_INDEX -> new TableChange.DropIndex(reader.readString());
            case CHANGE_INDEX_AND_MORE ->
                    new TableChange.IndexAndMore(
                            readIndexChange(reader), readThroughputChange(reader));
            case CHANGE_TAGS -> readTags(reader);
            default -> throw Fields.unknown("kind of table change", kind);
        };
    }

    private static TableChange.IndexChange readIndexChange(BinaryReader reader) {
        if (readChange(reader) instanceof TableChange.IndexChange change) {
            return change;
        }
        throw new MalformedEncodingException("not the change of an index");
    }

    private static TableChange.ThroughputChange readThroughputChange(BinaryReader reader) {
        if (readChange(reader) instanceof TableChange.ThroughputChange change) {
            return change;
        }
        throw new MalformedEncodingException("not a change of throughput");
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
            case AdminResponse.Jobs jobs -> RecoveryCodec.write(writer, jobs);
            case AdminResponse.ThrottlingInForce told -> ThrottlingCodec.write(writer, told);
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
            case AdminResponse.Events(var events) -> {
                writer.writeByte(EVENTS);
                Fields.writeList(writer, events, NodeFields::write);
            }
            case AdminResponse.ReplicaCounts counts -> writeCounts(writer, counts);
            case AdminResponse.Archive(var archive) -> writeArchive(writer, archive);
            case AdminResponse.Scrubs scrubs -> writeScrubs(writer, scrubs);
            case AdminResponse.Replicas(var replicas) -> writeReplicas(writer, replicas);
            case AdminResponse.NodeAdded(var nodes) -> {
                writer.writeByte(NODE_ADDED);
                NodeFields.write(writer, nodes);
            }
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

    private static void writeCounts(BinaryWriter writer, AdminResponse.ReplicaCounts counts) {
        writer.writeByte(REPLICA_COUNTS);
        writer.writeVarint(counts.replicas());
        writer.writeVarint(counts.whole());
        writer.writeVarint(counts.damaged());
        writer.writeVarint(counts.leads());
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

    private static void writeNodes(BinaryWriter writer, List<AdminMessage.NodeReport> nodes) {
        if (nodes.stream().anyMatch(node -> node.usage().isPresent())) {
            writer.writeByte(NODES_WITH_USAGE);
            Fields.writeList(writer, nodes, NodeFields::writeWithUsage);
        } else {
            writer.writeByte(NODES);
            Fields.writeList(writer, nodes, NodeFields::write);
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
            case RecoveryCodec.RECOVERY -> RecoveryCodec.readRecovery(reader);
            case ClusterRestoreCodec.RESPONSE -> ClusterRestoreCodec.readResponse(reader);
            case TransferCodec.TRANSFERS -> TransferCodec.readTransfers(reader);
            case RecoveryCodec.JOBS -> RecoveryCodec.readJobs(reader);
            case ThrottlingCodec.ADMIN_KIND -> ThrottlingCodec.readResponse(reader);
            case FAILED -> new AdminResponse.Failed(ErrorCodec.read(reader));
            case NOT_LEADER ->
                    new AdminResponse.NotLeader(Fields.readOptional(reader, Fields::readNode));
            default -> readOfNodes(kind, reader);
        };
    }

    private static AdminResponse readOfNodes(int kind, BinaryReader reader) {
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
            case EVENTS ->
                    new AdminResponse.Events(
                            Fields.readList(
                                    reader, NodeFields.EVENT_BYTES_MIN, NodeFields::readEvent));
            case ARCHIVE -> new AdminResponse.Archive(ArchiveListingCodec.read(reader));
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

    private static void writeReplicas(BinaryWriter writer, List<ReplicaReport> replicas) {
        writer.writeByte(REPLICAS);
        Fields.writeList(writer, replicas, ReplicaReport::write);
    }

    private static void writeArchive(BinaryWriter writer, ArchiveListing archive) {
        writer.writeByte(ARCHIVE);
        ArchiveListingCodec.write(writer, archive);
    }

    private static void writeScrubs(BinaryWriter writer, AdminResponse.Scrubs scrubs) {
        writer.writeByte(SCRUBS);
        writer.writeBoolean(scrubs.isOn());
        Fields.writeList(writer, scrubs.replicas(), ScrubReport::write);
        scrubs.files().write(writer);
    }
}
