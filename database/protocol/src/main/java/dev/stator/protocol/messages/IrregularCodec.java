package dev.stator.protocol.messages;

import dev.stator.generator.BytesMin;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.admin.ControlCall.ListedEvent;
import dev.stator.model.admin.JobCall.RestoreArchivedTable;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.NodeReport;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.encoding.Fields;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.messages.IndexMessage.LogEntries;
import dev.stator.protocol.nodes.NodeFields;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamFields;
import dev.stator.protocol.streams.StreamShardSequence;
import dev.stator.protocol.tables.TableContents;
import dev.stator.replication.Ballot;
import dev.stator.replication.Invariants;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Encodes the control plane's types whose released format is not simply their components in order.
 */
final class IrregularCodec {
    /** The size of an empty label and two LSNs. */
    private static final int BOUNDS_BYTES_MIN = 3;

    private IrregularCodec() {}

    static void write(BinaryWriter writer, LogEntries answer) {
        writer.writeVarint(answer.callId());
        Fields.writeGroup(writer, answer.group());
        long firstLsn = answer.entries().isEmpty() ? 1 : answer.entries().getFirst().lsn();
        writer.writeVarint(firstLsn);
        ReplicationCodec.writeEntries(writer, answer.entries(), Ballot.NONE, firstLsn);
    }

    static LogEntries readLogEntries(BinaryReader reader) {
        return new LogEntries(
                reader.readVarint(),
                Fields.readGroup(reader),
                ReplicationCodec.readEntries(reader, Ballot.NONE, reader.readVarint()));
    }

    // ---- Tables, with their contents if any were counted

    static boolean hasSecondTag(AdminResponse.Table answer) {
        return !answer.contents().equals(TableContents.NONE);
    }

    static void write(BinaryWriter writer, AdminResponse.Table answer) {
        Fields.writeTable(writer, answer.table());
        if (hasSecondTag(answer)) {
            DerivedCodec.writeTableContents(writer, answer.contents());
        }
    }

    static AdminResponse.Table readTable(BinaryReader reader, boolean isCounted) {
        return new AdminResponse.Table(
                Fields.readTable(reader),
                isCounted ? DerivedCodec.readTableContents(reader) : TableContents.NONE);
    }

    // ---- Streams, in a shorter form while they have the shards that they began with

    static boolean hasSecondTag(AdminResponse.Stream answer) {
        return !answer.stream().hasOnlyFirstShard();
    }

    static void write(BinaryWriter writer, AdminResponse.Stream answer) {
        StreamDescriptor stream = answer.stream();
        if (hasSecondTag(answer)) {
            DerivedCodec.writeStreamDescriptor(writer, stream);
            return;
        }
        Fields.writeTable(writer, stream.table());
        DerivedCodec.writeTableSettingsStream(writer, stream.stream());
        writer.writeVarint(stream.createdAtMillis());
        String label = stream.stream().label();
        Fields.writeList(
                writer,
                stream.bounds(),
                (out, sequence) ->
                        StreamFields.write(
                                out,
                                new StreamBounds(
                                        label, sequence.last().sinceLsn(), sequence.untilLsn())));
    }

    static AdminResponse.Stream readStream(BinaryReader reader, boolean hasLaterShards) {
        if (hasLaterShards) {
            return new AdminResponse.Stream(DerivedCodec.readStreamDescriptor(reader));
        }
        TableDescriptor table = Fields.readTable(reader);
        TableSettings.Stream stream = DerivedCodec.readTableSettingsStream(reader);
        long createdAtMillis = reader.readVarint();
        List<StreamShardSequence> sequences =
                Fields.readList(
                        reader,
                        BOUNDS_BYTES_MIN,
                        in ->
                                StreamShardSequence.first(
                                        StreamFields.readBounds(in), createdAtMillis));
        return new AdminResponse.Stream(
                new StreamDescriptor(table, stream, createdAtMillis, sequences));
    }

    // ---- Nodes, with their usage if any has reported it

    static boolean hasSecondTag(AdminResponse.Nodes answer) {
        return answer.nodes().stream().anyMatch(node -> node.usage().isPresent());
    }

    static void write(BinaryWriter writer, AdminResponse.Nodes answer) {
        boolean hasUsage = hasSecondTag(answer);
        Fields.writeList(
                writer,
                answer.nodes(),
                (out, report) -> {
                    NodeFields.write(out, report.node());
                    out.writeBoolean(report.isDown());
                    out.writeVarint(report.replicas());
                    out.writeVarint(report.leads());
                    if (hasUsage) {
                        Fields.writeOptional(out, report.usage(), DerivedCodec::writeNodeUsage);
                    }
                });
    }

    static AdminResponse.Nodes readNodes(BinaryReader reader, boolean hasUsage) {
        return new AdminResponse.Nodes(
                Fields.readList(reader, NodeFields.NODE_BYTES_MIN, in -> readReport(in, hasUsage)));
    }

    private static NodeReport readReport(BinaryReader reader, boolean hasUsage) {
        return new NodeReport(
                NodeFields.readNode(reader),
                reader.readBoolean(),
                reader.readVarint32(),
                reader.readVarint32(),
                hasUsage
                        ? Fields.readOptional(reader, DerivedCodec::readNodeUsage)
                        : Optional.empty());
    }

    // ---- Operators' calls, whose times have another form than in JSON

    static void write(BinaryWriter writer, RestoreArchivedTable call) {
        writer.writeString(call.account());
        writer.writeString(call.tableName());
        writer.writeString(call.targetTableName());
        writer.writeZigzag(call.atMillis());
    }

    static RestoreArchivedTable readRestoreArchivedTable(BinaryReader reader) {
        return new RestoreArchivedTable(
                reader.readString(), reader.readString(), reader.readString(), reader.readZigzag());
    }

    static void write(BinaryWriter writer, ListedEvent event) {
        writer.writeVarint(event.atMillis());
        writer.writeString(event.event());
    }

    @BytesMin(2)
    static ListedEvent readEvent(BinaryReader reader) {
        return new ListedEvent(reader.readVarint(), reader.readString());
    }

    // ---- The jobs of exports and imports, whose kind is their tag

    static boolean hasSecondTag(Job.ImportingExporting job) {
        return job.kind() == ImportExportSpec.Kind.IMPORT;
    }

    static void write(BinaryWriter writer, Job.ImportingExporting job) {
        writer.writeString(job.accountId());
        writer.writeString(job.tableName());
        writer.writeString(job.bucket());
    }

    static Job.ImportingExporting readImportingExporting(BinaryReader reader, boolean isImport) {
        return new Job.ImportingExporting(
                isImport ? ImportExportSpec.Kind.IMPORT : ImportExportSpec.Kind.EXPORT,
                reader.readString(),
                reader.readString(),
                reader.readString());
    }

    // ---- Imports, after the key of their table if they have one

    static boolean hasSecondTag(ImportExportSpec.Import spec) {
        return spec.tableKeyId().isPresent();
    }

    static void write(BinaryWriter writer, ImportExportSpec.Import spec) {
        spec.tableKeyId().ifPresent(writer::writeString);
        DerivedCodec.writeBucketPath(writer, spec.path());
        DerivedCodec.writeImportExportSpecFormat(writer, spec.format());
        DerivedCodec.writeImportExportSpecCompression(writer, spec.compression());
        Fields.writeOptional(writer, spec.delimiter(), BinaryWriter::writeString);
        Fields.writeList(writer, spec.headers(), BinaryWriter::writeString);
    }

    static ImportExportSpec.Import readImport(BinaryReader reader, boolean hasKey) {
        Optional<String> keyId = hasKey ? Optional.of(reader.readString()) : Optional.empty();
        return new ImportExportSpec.Import(
                DerivedCodec.readBucketPath(reader),
                DerivedCodec.readImportExportSpecFormat(reader),
                DerivedCodec.readImportExportSpecCompression(reader),
                Fields.readOptional(reader, BinaryReader::readString),
                Fields.readList(reader, 1, BinaryReader::readString),
                keyId);
    }

    // ---- The values of an expression, as an item

    static void writeValues(BinaryWriter writer, SequencedMap<String, AttributeValue> values) {
        ItemCodec.write(writer, new Item(values));
    }

    static SequencedMap<String, AttributeValue> readValues(BinaryReader reader) {
        return ItemCodec.readItem(reader).attributes();
    }

    // ---- What is not sent

    /** Writes nothing, because a requested index has no placement yet. */
    static void write(BinaryWriter writer, SecondaryIndex.Placement placement) {}

    @BytesMin(0)
    static SecondaryIndex.Placement readPlacement(BinaryReader reader) {
        return SecondaryIndex.Placement.NONE;
    }

    /** Writes nothing, because a vector index is added by another kind of change. */
    static void writeVector(BinaryWriter writer, Optional<VectorSchema> vector) {
        Invariants.check(vector.isEmpty(), "AddIndex carries no vector index");
    }

    @BytesMin(0)
    static Optional<VectorSchema> readVector(BinaryReader reader) {
        return Optional.empty();
    }

    static void write(BinaryWriter writer, RestorableSpans spans) {}

    @BytesMin(0)
    static RestorableSpans readRestorableSpans(BinaryReader reader) {
        return RestorableSpans.NONE;
    }
}
