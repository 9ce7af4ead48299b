package dev.stator.core.wire;

import dev.stator.core.wire.SplitMessage.Finding;
import dev.stator.core.wire.SplitMessage.FindingsTold;
import dev.stator.core.wire.SplitMessage.HostChild;
import dev.stator.core.wire.SplitMessage.SplitDecided;
import dev.stator.core.wire.SplitMessage.SplitPartition;
import dev.stator.core.wire.SplitMessage.TableView;
import dev.stator.core.wire.SplitMessage.Verdict;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.table.TableDescriptorCodec;
import java.util.List;

/** The messages about splits. */
final class SplitCodec {
    private static final int FINDINGS_TOLD = 1;
    private static final int SPLIT_PARTITION = 2;
    private static final int SPLIT_DECIDED = 3;
    private static final int HOST_CHILD = 4;
    private static final int FINDING_BYTES_MIN = 5;

    private static final EnumCode<Verdict> VERDICTS =
            EnumCode.of(
                    List.of(
                            Verdict.CALM,
                            Verdict.SPLIT_FOR_HEAT,
                            Verdict.HOT_KEY,
                            Verdict.SEQUENTIAL,
                            Verdict.SPLIT_FOR_SIZE));

    private SplitCodec() {}

    static void write(BinaryWriter writer, SplitMessage message) {
        switch (message) {
            case FindingsTold(var findings) -> {
                writer.writeByte(FINDINGS_TOLD);
                Fields.writeList(writer, findings, SplitCodec::writeFinding);
            }
            case SplitPartition(var group, var child, var key, var first, var table) -> {
                writer.writeByte(SPLIT_PARTITION);
                Fields.writeGroup(writer, group);
                Fields.writeGroup(writer, child);
                Fields.writeKey(writer, key);
                Fields.writeNode(writer, first);
                Fields.writeOptional(writer, table, SplitCodec::writeView);
            }
            case SplitDecided(var group, var child, long lsn, var obstacle) -> {
                writer.writeByte(SPLIT_DECIDED);
                Fields.writeGroup(writer, group);
                Fields.writeGroup(writer, child);
                writer.writeVarint(lsn);
                writer.writeString(obstacle);
            }
            case HostChild(var descriptor, long lsn) -> {
                writer.writeByte(HOST_CHILD);
                HostingCodec.write(writer, descriptor);
                writer.writeVarint(lsn);
            }
        }
    }

    static SplitMessage read(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case FINDINGS_TOLD ->
                    new FindingsTold(
                            Fields.readList(reader, FINDING_BYTES_MIN, SplitCodec::readFinding));
            case SPLIT_PARTITION ->
                    new SplitPartition(
                            Fields.readGroup(reader),
                            Fields.readGroup(reader),
                            Fields.readKey(reader),
                            Fields.readNode(reader),
                            Fields.readOptional(reader, SplitCodec::readView));
            case SPLIT_DECIDED ->
                    new SplitDecided(
                            Fields.readGroup(reader),
                            Fields.readGroup(reader),
                            reader.readVarint(),
                            reader.readString());
            case HOST_CHILD ->
                    new HostChild(HostingCodec.readDescriptor(reader), reader.readVarint());
            default -> throw Fields.unknown("kind of message about splits", kind);
        };
    }

    static void writeFinding(BinaryWriter writer, Finding finding) {
        Fields.writeGroup(writer, finding.group());
        writer.writeVarint(finding.readsPerSecond());
        writer.writeVarint(finding.writesPerSecond());
        VERDICTS.write(writer, finding.verdict());
        Fields.writeOptional(writer, finding.key(), Fields::writeKey);
    }

    static Finding readFinding(BinaryReader reader) {
        return new Finding(
                Fields.readGroup(reader),
                reader.readVarint(),
                reader.readVarint(),
                VERDICTS.read(reader),
                Fields.readOptional(reader, Fields::readKey));
    }

    private static void writeView(BinaryWriter writer, TableView view) {
        writer.writeVarint(view.version());
        ItemCodec.write(writer, TableDescriptorCodec.toItem(view.definition()));
        Fields.writeOptional(writer, view.streamShard(), StreamFields::write);
    }

    private static TableView readView(BinaryReader reader) {
        return new TableView(
                reader.readVarint(),
                TableDescriptorCodec.definitionFromItem(ItemCodec.readItem(reader)),
                Fields.readOptional(reader, StreamFields::readBounds));
    }
}
