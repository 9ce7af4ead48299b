package dev.stator.core.wire;

import dev.stator.core.store.RangeDelete;
import dev.stator.core.store.StoreRange;
import dev.stator.core.store.StoreValue;
import dev.stator.core.store.StoreWrite;
import dev.stator.core.wire.SnapshotMessage.RowsFound;
import dev.stator.core.wire.SnapshotMessage.RowsWanted;
import dev.stator.core.wire.SnapshotMessage.SenderBusy;
import dev.stator.core.wire.SnapshotMessage.SnapshotChunk;
import dev.stator.core.wire.SnapshotMessage.SnapshotOffer;
import dev.stator.core.wire.SnapshotMessage.SnapshotRefused;
import dev.stator.core.wire.SnapshotMessage.SnapshotTaken;
import dev.stator.core.wire.SnapshotMessage.SnapshotWanted;
import dev.stator.core.wire.SnapshotMessage.Span;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.GroupId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The messages of snapshots. Each is a kind of message of its own, see {@link MessageCodec}. */
final class SnapshotCodec {
    static final int SENDER_BUSY = 24;
    static final int CHUNK = 9;
    static final int TAKEN = 10;
    static final int OFFER = 20;
    static final int WANTED = 21;
    static final int CHUNK_WITH_SPAN = 22;
    static final int REFUSED = 23;
    static final int ROWS_WANTED = 30;
    static final int ROWS_FOUND = 31;

    private static final int PUT = 1;
    private static final int DELETE = 2;

    /** A kind and the length of a key; or the lengths of two keys. */
    private static final int CHANGE_BYTES_MIN = 2;

    /** A kind and two lengths. */
    private static final int WRITE_OVERHEAD_BYTES = 8;

    private static final int CHUNK_OVERHEAD_BYTES = 1 << 10;

    private SnapshotCodec() {}

    static void write(BinaryWriter writer, SnapshotMessage message) {
        writer.writeByte(
                switch (message) {
                    case SenderBusy _ -> SENDER_BUSY;
                    case SnapshotOffer _ -> OFFER;
                    case SnapshotWanted _ -> WANTED;
                    case SnapshotChunk chunk -> chunk.span().isEmpty() ? CHUNK : CHUNK_WITH_SPAN;
                    case SnapshotTaken _ -> TAKEN;
                    case SnapshotRefused _ -> REFUSED;
                    case RowsWanted _ -> ROWS_WANTED;
                    case RowsFound _ -> ROWS_FOUND;
                });
        Fields.writeGroup(writer, message.group());
        writer.writeVarint(message.snapshotId());
        switch (message) {
            case SenderBusy _ -> {}
            case SnapshotOffer offer -> writer.writeVarint(offer.lsn());
            case SnapshotWanted wanted -> wanted.cursor().write(writer);
            case SnapshotChunk chunk -> writeChunk(writer, chunk);
            case SnapshotTaken taken -> writer.writeVarint(taken.index());
            case SnapshotRefused _ -> {}
            case RowsWanted wanted -> {
                writeRange(writer, wanted.range());
                writer.writeVarint(wanted.notBelowLsn());
            }
            case RowsFound found -> {
                writeRange(writer, found.range());
                writer.writeVarint(found.lsn());
                Fields.writeList(writer, found.rows(), SnapshotCodec::writeWrite);
            }
        }
    }

    static SnapshotMessage read(BinaryReader reader, int kind) {
        GroupId group = Fields.readGroup(reader);
        long id = reader.readVarint();
        return switch (kind) {
            case SENDER_BUSY -> new SenderBusy(group, id);
            case OFFER -> new SnapshotOffer(group, id, reader.readVarint());
            case WANTED -> new SnapshotWanted(group, id, SnapshotCursor.read(reader));
            case ROWS_WANTED -> new RowsWanted(group, id, readRange(reader), reader.readVarint());
            case ROWS_FOUND ->
                    new RowsFound(
                            group, id, readRange(reader), reader.readVarint(), readWrites(reader));
            case REFUSED -> new SnapshotRefused(group, id);
            case TAKEN -> new SnapshotTaken(group, id, reader.readVarint32());
            default ->
                    new SnapshotChunk(
                            group,
                            id,
                            reader.readVarint32(),
                            reader.readVarint(),
                            reader.readByteArray(),
                            readWrites(reader),
                            reader.readBoolean(),
                            kind == CHUNK ? Optional.empty() : Optional.of(readSpan(reader)));
        };
    }

    private static void writeChunk(BinaryWriter writer, SnapshotChunk chunk) {
        int bytes = CHUNK_OVERHEAD_BYTES;
        for (StoreWrite write : chunk.writes()) {
            bytes += WRITE_OVERHEAD_BYTES + write.sizeBytes();
        }
        writer.reserve(bytes);
        writer.writeVarint(chunk.index());
        writer.writeVarint(chunk.lsn());
        writer.writeBytes(chunk.state());
        Fields.writeList(writer, chunk.writes(), SnapshotCodec::writeWrite);
        writer.writeBoolean(chunk.last());
        chunk.span().ifPresent(span -> writeSpan(writer, span));
    }

    private static void writeSpan(BinaryWriter writer, Span span) {
        span.from().write(writer);
        writer.writeBytes(span.toKey());
        Fields.writeList(writer, span.rangeDeletes(), SnapshotCodec::writeRangeDelete);
        writer.writeFixed32(span.checksum());
    }

    private static Span readSpan(BinaryReader reader) {
        return new Span(
                SnapshotCursor.read(reader),
                reader.readByteArray(),
                List.copyOf(
                        Fields.readList(reader, CHANGE_BYTES_MIN, SnapshotCodec::readRangeDelete)),
                reader.readFixed32());
    }

    private static List<StoreWrite> readWrites(BinaryReader reader) {
        return List.copyOf(Fields.readList(reader, CHANGE_BYTES_MIN, SnapshotCodec::readWrite));
    }

    private static void writeRangeDelete(BinaryWriter writer, RangeDelete delete) {
        writeRange(writer, delete.range());
    }

    private static RangeDelete readRangeDelete(BinaryReader reader) {
        return new RangeDelete(readRange(reader));
    }

    private static void writeRange(BinaryWriter writer, StoreRange range) {
        writer.writeBytes(range.from());
        writer.writeBytes(range.to());
    }

    private static StoreRange readRange(BinaryReader reader) {
        byte[] from = reader.readByteArray();
        byte[] to = reader.readByteArray();
        if (Arrays.compareUnsigned(from, to) > 0) {
            throw new MalformedEncodingException("a range that ends before it starts");
        }
        return new StoreRange(from, to);
    }

    private static void writeWrite(BinaryWriter writer, StoreWrite write) {
        switch (write) {
            case StoreWrite.Put(byte[] key, StoreValue value) -> {
                writer.writeByte(PUT);
                writer.writeBytes(key);
                writer.writeVarint(value.length());
                writer.writeRaw(value.array(), value.from(), value.length());
            }
            case StoreWrite.Delete(byte[] key) -> {
                writer.writeByte(DELETE);
                writer.writeBytes(key);
            }
        }
    }

    /** It stays in the message: most rows go from there into a file, and are garbage then. */
    private static StoreValue readValue(BinaryReader reader) {
        int length = reader.readCount(1);
        return new StoreValue(reader.unsafeArray(), reader.skip(length), length);
    }

    private static StoreWrite readWrite(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case PUT -> new StoreWrite.Put(reader.readByteArray(), readValue(reader));
            case DELETE -> new StoreWrite.Delete(reader.readByteArray());
            default -> throw Fields.unknown("kind of store write", kind);
        };
    }
}
