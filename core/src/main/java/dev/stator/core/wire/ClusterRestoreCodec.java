package dev.stator.core.wire;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.ClusterRestore.Entry;
import dev.stator.core.wire.ClusterRestore.Page;
import dev.stator.core.wire.ClusterRestore.Query;
import dev.stator.core.wire.ClusterRestore.Reading;
import dev.stator.core.wire.ClusterRestore.State;
import dev.stator.core.wire.ClusterRestore.Summary;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.OldEpoch;
import java.util.List;

/** Encodes the part of {@link AdminCodec}'s messages that is about restoring a whole cluster. */
final class ClusterRestoreCodec {
    static final int REQUEST = 60;
    static final int RESPONSE = 60;

    private static final int ENTRY_BYTES_MIN = 7;

    private static final EnumCode<State> STATES =
            EnumCode.of(
                    List.of(
                            State.READY,
                            State.LEFT_OUT,
                            State.LOST,
                            State.TAKEN,
                            State.RUNNING,
                            State.FAILED,
                            State.DONE));

    private ClusterRestoreCodec() {}

    static void write(BinaryWriter writer, AdminRequest.RestoreCluster request) {
        Query query = request.query();
        writer.writeByte(REQUEST);
        writer.writeZigzag(query.run());
        writer.writeString(query.place());
        Fields.writeOptional(writer, query.cluster(), BinaryWriter::writeString);
        Fields.writeOptional(writer, query.epoch(), BinaryWriter::writeZigzag);
        Fields.writeOptional(writer, query.atMillis(), BinaryWriter::writeZigzag);
        writeTexts(writer, query.tables());
        writer.writeBoolean(query.checks());
        writer.writeVarint(request.first());
        writeTexts(writer, request.begin());
    }

    static AdminRequest readRequest(BinaryReader reader) {
        return new AdminRequest.RestoreCluster(
                new Query(
                        reader.readZigzag(),
                        reader.readString(),
                        Fields.readOptional(reader, BinaryReader::readString),
                        Fields.readOptional(reader, BinaryReader::readZigzag),
                        Fields.readOptional(reader, BinaryReader::readZigzag),
                        readTexts(reader),
                        reader.readBoolean()),
                reader.readVarint32(),
                readTexts(reader));
    }

    static void write(BinaryWriter writer, AdminResponse.ClusterPlan plan) {
        writer.writeByte(RESPONSE);
        writer.writeBoolean(plan.answer() instanceof Page);
        switch (plan.answer()) {
            case Reading(String progress) -> writer.writeString(progress);
            case Page(Summary summary, int total, List<Entry> entries) -> {
                writer.writeString(summary.old().place());
                writer.writeString(summary.old().cluster());
                writer.writeZigzag(summary.old().epoch());
                writer.writeZigzag(summary.atMillis());
                writer.writeZigzag(summary.writtenMillis());
                writeTexts(writer, summary.damage());
                writeTexts(writer, summary.notes());
                writer.writeVarint(total);
                Fields.writeList(writer, entries, ClusterRestoreCodec::writeEntry);
            }
        }
    }

    static AdminResponse readResponse(BinaryReader reader) {
        if (!reader.readBoolean()) {
            return new AdminResponse.ClusterPlan(new Reading(reader.readString()));
        }
        return new AdminResponse.ClusterPlan(
                new Page(
                        new Summary(
                                new OldEpoch(
                                        reader.readString(),
                                        reader.readString(),
                                        reader.readZigzag()),
                                reader.readZigzag(),
                                reader.readZigzag(),
                                readTexts(reader),
                                readTexts(reader)),
                        reader.readVarint32(),
                        Fields.readList(reader, ENTRY_BYTES_MIN, ClusterRestoreCodec::readEntry)));
    }

    private static void writeEntry(BinaryWriter writer, Entry entry) {
        writer.writeString(entry.key());
        writer.writeString(entry.accountId());
        writer.writeString(entry.tableName());
        Fields.writeOptional(writer, entry.backupName(), BinaryWriter::writeString);
        writer.writeZigzag(entry.latestMillis());
        STATES.write(writer, entry.state());
        writer.writeString(entry.detail());
    }

    private static Entry readEntry(BinaryReader reader) {
        return new Entry(
                reader.readString(),
                reader.readString(),
                reader.readString(),
                Fields.readOptional(reader, BinaryReader::readString),
                reader.readZigzag(),
                STATES.read(reader),
                reader.readString());
    }

    private static void writeTexts(BinaryWriter writer, List<String> texts) {
        Fields.writeList(writer, texts, BinaryWriter::writeString);
    }

    private static List<String> readTexts(BinaryReader reader) {
        return Fields.readList(reader, 1, BinaryReader::readString);
    }
}
