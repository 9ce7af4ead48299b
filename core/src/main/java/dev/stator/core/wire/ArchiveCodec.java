package dev.stator.core.wire;

import dev.stator.core.wire.ArchiveReport.Contradiction;
import dev.stator.core.wire.ArchiveReport.Uploaded;
import dev.stator.core.wire.Message.OrderSpool;
import dev.stator.core.wire.Message.SpoolReported;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.TableId;
import java.util.List;
import java.util.Optional;

/** Encodes the orders for spools and their reports. */
final class ArchiveCodec {
    private static final int ORDER_SPOOL = 1;
    private static final int SPOOL_REPORTED = 2;
    private static final int ORDER_SPOOL_FOLDED = 3;
    private static final int SPOOL_REPORTED_HELD = 4;

    private ArchiveCodec() {}

    static void write(BinaryWriter writer, Message.AboutSpool message) {
        switch (message) {
            case OrderSpool(long term, long callId, var orders) -> {
                writer.writeByte(orders.folded().isEmpty() ? ORDER_SPOOL : ORDER_SPOOL_FOLDED);
                writer.writeVarint(term);
                writer.writeVarint(callId);
                write(writer, orders);
            }
            case SpoolReported(long callId, var report) -> {
                writer.writeByte(
                        report.heldGroups().isEmpty() ? SPOOL_REPORTED : SPOOL_REPORTED_HELD);
                writer.writeVarint(callId);
                write(writer, report);
            }
        }
    }

    static Message.AboutSpool read(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case ORDER_SPOOL, ORDER_SPOOL_FOLDED ->
                    new OrderSpool(
                            reader.readVarint(),
                            reader.readVarint(),
                            readOrders(reader, kind == ORDER_SPOOL_FOLDED));
            case SPOOL_REPORTED, SPOOL_REPORTED_HELD ->
                    new SpoolReported(
                            reader.readVarint(), readReport(reader, kind == SPOOL_REPORTED_HELD));
            default -> throw Fields.unknown("kind of archive message", kind);
        };
    }

    private static void write(BinaryWriter writer, ArchiveOrders orders) {
        writer.writeVarint(orders.epoch());
        writer.writeBoolean(orders.spoolsAll());
        Fields.writeList(writer, orders.tables(), (out, table) -> out.writeVarint(table.value()));
        Fields.writeList(
                writer,
                orders.bases(),
                (out, base) -> {
                    Fields.writeGroup(out, base.group());
                    out.writeVarint(base.number());
                });
        writer.writeVarint(orders.demand());
        orders.folded()
                .ifPresent(folded ->
                        Fields.writeList(writer, folded.groups(), ArchiveCodec::writeReached));
    }

    private static void writeReached(BinaryWriter writer, ArchiveOrders.Reached reached) {
        Fields.writeGroup(writer, reached.group());
        writer.writeVarint(reached.lsn());
    }

    private static ArchiveOrders.Folded readFolded(BinaryReader reader) {
        return new ArchiveOrders.Folded(
                Fields.readList(
                        reader,
                        2,
                        in -> new ArchiveOrders.Reached(Fields.readGroup(in), in.readVarint())));
    }

    private static ArchiveOrders readOrders(BinaryReader reader, boolean hasFolded) {
        return new ArchiveOrders(
                reader.readVarint(),
                reader.readBoolean(),
                Fields.readList(reader, 1, in -> new TableId(in.readVarint())),
                Fields.readList(
                        reader,
                        2,
                        in -> new ArchiveOrders.Base(Fields.readGroup(in), in.readVarint())),
                reader.readVarint(),
                hasFolded ? Optional.of(readFolded(reader)) : Optional.empty());
    }

    private static void write(BinaryWriter writer, ArchiveReport report) {
        writeUploads(writer, report.uploads());
        writer.writeVarint(report.demandServed());
        Fields.writeList(writer, report.basesUnderWay(), Fields::writeGroup);
        writeSpool(writer, report.spool());
        writer.writeVarint(report.doubts().uploadsWanted());
        Fields.writeList(
                writer,
                report.doubts().contradictions(),
                (out, contradiction) -> {
                    Fields.writeGroup(out, contradiction.group());
                    out.writeVarint(contradiction.lsn());
                });
        if (!report.heldGroups().isEmpty()) {
            Fields.writeList(writer, report.heldGroups(), Fields::writeGroup);
        }
    }

    private static ArchiveReport readReport(BinaryReader reader, boolean hasHeld) {
        return new ArchiveReport(
                readUploads(reader),
                reader.readVarint(),
                Fields.readList(reader, 1, Fields::readGroup),
                readSpool(reader),
                new ArchiveReport.Doubts(
                        reader.readVarint(),
                        Fields.readList(
                                reader,
                                2,
                                in -> new Contradiction(Fields.readGroup(in), in.readVarint()))),
                hasHeld ? Fields.readList(reader, 1, Fields::readGroup) : List.of());
    }

    static void writeUploads(BinaryWriter writer, List<Uploaded> runs) {
        Fields.writeList(
                writer,
                runs,
                (out, run) -> {
                    out.writeFixed64(run.run());
                    out.writeVarint(run.sequence());
                });
    }

    static List<Uploaded> readUploads(BinaryReader reader) {
        return Fields.readList(
                reader, Long.BYTES + 1, in -> new Uploaded(in.readFixed64(), in.readVarint()));
    }

    static void writeSpool(BinaryWriter writer, ArchiveReport.Spool spool) {
        writer.writeVarint(spool.bytes());
        writer.writeVarint(spool.ageMillis());
        writer.writeVarint(spool.lostBytes());
        writer.writeString(spool.lastError());
    }

    static ArchiveReport.Spool readSpool(BinaryReader reader) {
        return new ArchiveReport.Spool(
                reader.readVarint(), reader.readVarint(), reader.readVarint(), reader.readString());
    }
}
