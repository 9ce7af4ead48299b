package dev.stator.core.wire;

import dev.stator.core.wire.ArchiveStatus.Finding;
import dev.stator.core.wire.ArchiveStatus.Folded;
import dev.stator.core.wire.ArchiveStatus.Gap;
import dev.stator.core.wire.ArchiveStatus.Manifest;
import dev.stator.core.wire.ArchiveStatus.State;
import dev.stator.core.wire.ArchiveStatus.Window;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.TableId;
import java.util.List;

/** Encodes what operators are told of the archive. */
final class ArchiveListingCodec {
    private static final EnumCode<State> STATES =
            EnumCode.of(List.of(State.OPENING, State.OPEN, State.FOREIGN));
    private static final EnumCode<Finding.Kind> KINDS =
            EnumCode.of(
                    List.of(
                            Finding.Kind.HOLE,
                            Finding.Kind.COPIES_DIFFER,
                            Finding.Kind.OBJECT_MISSING,
                            Finding.Kind.OBJECT_ALTERED,
                            Finding.Kind.CONTRADICTED,
                            Finding.Kind.TOO_LARGE,
                            Finding.Kind.LATE_WRITE,
                            Finding.Kind.COPY,
                            Finding.Kind.STORE_UNFIT));

    private ArchiveListingCodec() {}

    static void write(BinaryWriter writer, ArchiveListing listing) {
        writer.writeString(listing.location());
        writer.writeVarint(listing.nowMillis());
        Fields.writeOptional(writer, listing.epoch(), ArchiveListingCodec::writeEpoch);
        Fields.writeOptional(writer, listing.status(), ArchiveListingCodec::writeStatus);
        writer.writeBoolean(listing.isChecking());
        Fields.writeList(writer, listing.tables(), ArchiveListingCodec::writeTable);
        Fields.writeList(writer, listing.nodes(), ArchiveListingCodec::writeNode);
    }

    static ArchiveListing read(BinaryReader reader) {
        return new ArchiveListing(
                reader.readString(),
                reader.readVarint(),
                Fields.readOptional(reader, ArchiveListingCodec::readEpoch),
                Fields.readOptional(reader, ArchiveListingCodec::readStatus),
                reader.readBoolean(),
                Fields.readList(reader, 5, ArchiveListingCodec::readTable),
                Fields.readList(reader, 2, ArchiveListingCodec::readNode));
    }

    private static void writeEpoch(BinaryWriter writer, ArchiveListing.Epoch epoch) {
        writer.writeVarint(epoch.id());
        writer.writeVarint(epoch.sinceMillis());
        writer.writeString(epoch.cause());
    }

    private static ArchiveListing.Epoch readEpoch(BinaryReader reader) {
        return new ArchiveListing.Epoch(
                reader.readVarint(), reader.readVarint(), reader.readString());
    }

    private static void writeTable(BinaryWriter writer, ArchiveListing.Table table) {
        writer.writeVarint(table.id().value());
        writer.writeString(table.accountId());
        writer.writeString(table.name());
        writer.writeVarint(table.retentionMillis());
        Fields.writeOptional(writer, table.window(), ArchiveListingCodec::writeWindow);
    }

    private static ArchiveListing.Table readTable(BinaryReader reader) {
        return new ArchiveListing.Table(
                new TableId(reader.readVarint()),
                reader.readString(),
                reader.readString(),
                reader.readVarint(),
                Fields.readOptional(reader, ArchiveListingCodec::readWindow));
    }

    private static void writeNode(BinaryWriter writer, ArchiveListing.Node node) {
        writer.writeString(node.name());
        Fields.writeOptional(writer, node.spool(), ArchiveCodec::writeSpool);
    }

    private static ArchiveListing.Node readNode(BinaryReader reader) {
        return new ArchiveListing.Node(
                reader.readString(), Fields.readOptional(reader, ArchiveCodec::readSpool));
    }

    private static void writeStatus(BinaryWriter writer, ArchiveStatus status) {
        writer.writeVarint(status.epoch());
        writer.writeVarint(status.token());
        STATES.write(writer, status.state());
        writer.writeString(status.lastError());
        writeManifest(writer, status.manifest());
        Fields.writeList(writer, status.windows(), ArchiveListingCodec::writeWindow);
        Fields.writeList(writer, status.findings(), ArchiveListingCodec::writeFinding);
        Fields.writeList(writer, status.wantedBases(), Fields::writeGroup);
        writer.writeVarint(status.check().checkedMillis());
        writer.writeVarint(status.check().demandServed());
    }

    private static ArchiveStatus readStatus(BinaryReader reader) {
        return new ArchiveStatus(
                reader.readVarint(),
                reader.readVarint(),
                STATES.read(reader),
                reader.readString(),
                readManifest(reader),
                Fields.readList(reader, 4, ArchiveListingCodec::readWindow),
                Fields.readList(reader, 5, ArchiveListingCodec::readFinding),
                Fields.readList(reader, 1, Fields::readGroup),
                new ArchiveStatus.Check(reader.readVarint(), reader.readVarint()));
    }

    private static void writeManifest(BinaryWriter writer, Manifest manifest) {
        writer.writeVarint(manifest.number());
        writer.writeVarint(manifest.publishedMillis());
        writer.writeVarint(manifest.layers());
        writer.writeVarint(manifest.storedBytes());
        Fields.writeList(
                writer,
                manifest.folded(),
                (out, folded) -> {
                    Fields.writeNode(out, folded.node());
                    ArchiveCodec.writeUploads(out, folded.runs());
                });
    }

    private static Manifest readManifest(BinaryReader reader) {
        return new Manifest(
                reader.readVarint(),
                reader.readVarint(),
                reader.readVarint(),
                reader.readVarint(),
                Fields.readList(
                        reader,
                        Fields.NODE_BYTES + 1,
                        in -> new Folded(Fields.readNode(in), ArchiveCodec.readUploads(in))));
    }

    private static void writeWindow(BinaryWriter writer, Window window) {
        writer.writeVarint(window.table().value());
        writer.writeVarint(window.earliestMicros());
        writer.writeVarint(window.latestMicros());
        Fields.writeList(
                writer,
                window.gaps(),
                (out, gap) -> {
                    out.writeVarint(gap.fromMicros());
                    out.writeVarint(gap.toMicros());
                });
    }

    private static Window readWindow(BinaryReader reader) {
        return new Window(
                new TableId(reader.readVarint()),
                reader.readVarint(),
                reader.readVarint(),
                Fields.readList(reader, 2, in -> new Gap(in.readVarint(), in.readVarint())));
    }

    private static void writeFinding(BinaryWriter writer, Finding finding) {
        KINDS.write(writer, finding.kind());
        writer.writeVarint(finding.foundMillis());
        Fields.writeOptional(writer, finding.group(), Fields::writeGroup);
        writer.writeString(finding.detail());
        writer.writeBoolean(finding.isOpen());
    }

    private static Finding readFinding(BinaryReader reader) {
        return new Finding(
                KINDS.read(reader),
                reader.readVarint(),
                Fields.readOptional(reader, Fields::readGroup),
                reader.readString(),
                reader.readBoolean());
    }
}
