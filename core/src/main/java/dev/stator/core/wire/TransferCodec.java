package dev.stator.core.wire;

import dev.stator.core.transfer.BucketPath;
import dev.stator.core.transfer.ExportFilter;
import dev.stator.core.transfer.Transfer;
import dev.stator.core.transfer.Transfer.Status;
import dev.stator.core.transfer.TransferFailure;
import dev.stator.core.transfer.TransferSpec;
import dev.stator.core.transfer.TransferSpec.Compression;
import dev.stator.core.transfer.TransferSpec.Format;
import dev.stator.core.transfer.TransferSpec.Kind;
import dev.stator.core.transfer.TransferSpec.SseAlgorithm;
import dev.stator.core.transfer.TransferSpec.View;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.List;
import java.util.Optional;

/**
 * Encodes the part of {@link AdminCodec}'s messages that is about exports and imports. The system
 * group stores a transfer in this encoding too.
 */
public final class TransferCodec {
    static final int START = 70;
    static final int LIST = 71;

    static final int TRANSFERS = 70;

    /** Stands for the kind of an import, and is followed by its table's key. */
    private static final int IMPORT_WITH_KEY = 2;

    private static final EnumCode<Kind> KINDS = EnumCode.of(List.of(Kind.EXPORT, Kind.IMPORT));
    private static final EnumCode<Format> FORMATS =
            EnumCode.of(List.of(Format.DYNAMODB_JSON, Format.ION, Format.CSV));
    private static final EnumCode<Compression> COMPRESSIONS =
            EnumCode.of(List.of(Compression.GZIP, Compression.ZSTD, Compression.NONE));
    private static final EnumCode<View> VIEWS =
            EnumCode.of(List.of(View.NEW_IMAGE, View.NEW_AND_OLD_IMAGES));
    private static final EnumCode<SseAlgorithm> ALGORITHMS =
            EnumCode.of(List.of(SseAlgorithm.AES256, SseAlgorithm.KMS));
    private static final EnumCode<Status> STATUSES =
            EnumCode.of(
                    List.of(Status.IN_PROGRESS, Status.COMPLETED, Status.FAILED, Status.CANCELLED));

    private TransferCodec() {}

    static void write(BinaryWriter writer, AdminRequest.AboutTransfers request) {
        switch (request) {
            case AdminRequest.StartTransfer start -> {
                writer.writeByte(START);
                Fields.writeTable(writer, start.table());
                writer.writeString(start.region());
                writeText(writer, start.clientToken());
                writeSpec(writer, start.spec());
            }
            case AdminRequest.ListTransfers list -> {
                writer.writeByte(LIST);
                writer.writeString(list.accountId());
                KINDS.write(writer, list.kind());
                writeText(writer, list.tableName());
                writeText(writer, list.name());
                writer.writeVarint(list.beforeId());
                writer.writeVarint(list.limit());
            }
        }
    }

    static AdminRequest readStart(BinaryReader reader) {
        return new AdminRequest.StartTransfer(
                Fields.readTable(reader), reader.readString(), readText(reader), readSpec(reader));
    }

    static AdminRequest readList(BinaryReader reader) {
        return new AdminRequest.ListTransfers(
                reader.readString(),
                KINDS.read(reader),
                readText(reader),
                readText(reader),
                reader.readVarint(),
                reader.readVarint32());
    }

    static void write(BinaryWriter writer, AdminResponse.Transfers transfers) {
        writer.writeByte(TRANSFERS);
        Fields.writeList(writer, transfers.transfers(), TransferCodec::writeTransfer);
        writer.writeBoolean(transfers.more());
    }

    static AdminResponse readTransfers(BinaryReader reader) {
        return new AdminResponse.Transfers(
                Fields.readList(reader, 1, TransferCodec::readTransfer), reader.readBoolean());
    }

    /** Returns how many bytes the parameters take in a record. */
    public static int sizeOf(TransferSpec spec) {
        BinaryWriter writer = new BinaryWriter();
        writeSpec(writer, spec);
        return writer.size();
    }

    public static void writeTransfer(BinaryWriter writer, Transfer transfer) {
        writer.writeVarint(transfer.id());
        Fields.writeTable(writer, transfer.table());
        writer.writeString(transfer.region());
        writer.writeString(transfer.clientToken());
        writeSpec(writer, transfer.spec());
        writer.writeZigzag(transfer.startedMillis());
        writer.writeZigzag(transfer.atMillis());
        Transfer.Outcome outcome = transfer.outcome();
        STATUSES.write(writer, outcome.status());
        writer.writeZigzag(outcome.endedMillis());
        writer.writeVarint(outcome.counts().items());
        writer.writeVarint(outcome.counts().sizeBytes());
        writer.writeVarint(outcome.counts().errors());
        Fields.writeOptional(
                writer,
                outcome.failure(),
                (out, failure) -> {
                    out.writeString(failure.code());
                    out.writeString(failure.message());
                });
    }

    public static Transfer readTransfer(BinaryReader reader) {
        return new Transfer(
                reader.readVarint(),
                Fields.readTable(reader),
                reader.readString(),
                reader.readString(),
                readSpec(reader),
                reader.readZigzag(),
                reader.readZigzag(),
                new Transfer.Outcome(
                        STATUSES.read(reader),
                        reader.readZigzag(),
                        new Transfer.Counts(
                                reader.readVarint(), reader.readVarint(), reader.readVarint()),
                        Fields.readOptional(
                                reader,
                                in -> new TransferFailure(in.readString(), in.readString()))));
    }

    private static void writeSpec(BinaryWriter writer, TransferSpec spec) {
        if (spec instanceof TransferSpec.Import load && load.tableKeyId().isPresent()) {
            writer.writeByte(IMPORT_WITH_KEY);
            writer.writeString(load.tableKeyId().get());
        } else {
            KINDS.write(writer, spec.kind());
        }
        writer.writeString(spec.path().bucket());
        writeText(writer, spec.path().owner());
        writeText(writer, spec.path().prefix());
        FORMATS.write(writer, spec.format());
        switch (spec) {
            case TransferSpec.Export export -> {
                writer.writeBoolean(export.namesType());
                Fields.writeOptional(writer, export.atMillis(), BinaryWriter::writeZigzag);
                Fields.writeOptional(
                        writer,
                        export.increment(),
                        (out, increment) -> {
                            out.writeZigzag(increment.fromMillis());
                            VIEWS.write(out, increment.view());
                        });
                Fields.writeOptional(writer, export.sse().algorithm(), ALGORITHMS::write);
                writeText(writer, export.sse().keyId());
                writeFilter(writer, export.filter());
            }
            case TransferSpec.Import load -> {
                COMPRESSIONS.write(writer, load.compression());
                writeText(writer, load.delimiter());
                Fields.writeList(writer, load.headers(), BinaryWriter::writeString);
            }
        }
    }

    private static TransferSpec readSpec(BinaryReader reader) {
        int code = reader.readByte();
        Optional<String> keyId =
                Optional.ofNullable(code == IMPORT_WITH_KEY ? reader.readString() : null);
        Kind kind = keyId.isPresent() ? Kind.IMPORT : KINDS.constantOf(code);
        BucketPath path = new BucketPath(reader.readString(), readText(reader), readText(reader));
        Format format = FORMATS.read(reader);
        return switch (kind) {
            case EXPORT ->
                    new TransferSpec.Export(
                            path,
                            format,
                            reader.readBoolean(),
                            Fields.readOptional(reader, BinaryReader::readZigzag),
                            Fields.readOptional(
                                    reader,
                                    in ->
                                            new TransferSpec.Increment(
                                                    in.readZigzag(), VIEWS.read(in))),
                            new TransferSpec.Sse(
                                    Fields.readOptional(reader, ALGORITHMS::read),
                                    readText(reader)),
                            readFilter(reader));
            case IMPORT ->
                    new TransferSpec.Import(
                            path,
                            format,
                            COMPRESSIONS.read(reader),
                            readText(reader),
                            Fields.readList(reader, 1, BinaryReader::readString),
                            keyId);
        };
    }

    private static void writeFilter(BinaryWriter writer, ExportFilter filter) {
        writeText(writer, filter.keyCondition());
        writeText(writer, filter.filter());
        writeText(writer, filter.projection());
        Fields.writeOptional(
                writer,
                filter.names(),
                (out, names) -> Fields.writeMap(out, names, BinaryWriter::writeString));
        Fields.writeItem(writer, filter.values().map(Item::new));
    }

    private static ExportFilter readFilter(BinaryReader reader) {
        return new ExportFilter(
                readText(reader),
                readText(reader),
                readText(reader),
                Fields.readOptional(reader, in -> Fields.readMap(in, BinaryReader::readString)),
                Fields.readItem(reader).map(Item::attributes));
    }

    private static void writeText(BinaryWriter writer, Optional<String> text) {
        Fields.writeOptional(writer, text, BinaryWriter::writeString);
    }

    private static Optional<String> readText(BinaryReader reader) {
        return Fields.readOptional(reader, BinaryReader::readString);
    }
}
