package dev.stator.protocol.messages;

import dev.stator.generator.BytesMin;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.Fields;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotChunk;
import dev.stator.protocol.messages.SnapshotMessage.Span;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The chunks of snapshots, and the rows in them. They are read without a copy. */
final class SnapshotCodec {

    private static final int PUT = 1;
    private static final int DELETE = 2;

    /** The size of a kind and a key length, or of two key lengths. */
    private static final int CHANGE_BYTES_MIN = 2;

    /** The size of a kind and two lengths. */
    private static final int WRITE_OVERHEAD_BYTES = 8;

    private static final int CHUNK_OVERHEAD_BYTES = 1 << 10;

    private SnapshotCodec() {}

    static boolean hasSecondTag(SnapshotChunk chunk) {
        return chunk.span().isPresent();
    }

    static SnapshotChunk readChunk(BinaryReader reader, boolean hasSpan) {
        return new SnapshotChunk(
                Fields.readGroup(reader),
                reader.readVarint(),
                reader.readVarint32(),
                reader.readVarint(),
                reader.readByteArray(),
                readWrites(reader),
                reader.readBoolean(),
                hasSpan ? Optional.of(readSpan(reader)) : Optional.empty());
    }

    static void writeChunk(BinaryWriter writer, SnapshotChunk chunk) {
        int bytes = CHUNK_OVERHEAD_BYTES;
        for (StoreWrite write : chunk.writes()) {
            bytes += WRITE_OVERHEAD_BYTES + write.sizeBytes();
        }
        writer.reserve(bytes);
        Fields.writeGroup(writer, chunk.group());
        writer.writeVarint(chunk.snapshotId());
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

    static void writeRange(BinaryWriter writer, StoreRange range) {
        writer.writeBytes(range.from());
        writer.writeBytes(range.to());
    }

    static StoreRange readRange(BinaryReader reader) {
        byte[] from = reader.readByteArray();
        byte[] to = reader.readByteArray();
        if (Arrays.compareUnsigned(from, to) > 0) {
            throw new MalformedEncodingException("a range that ends before it starts");
        }
        return new StoreRange(from, to);
    }

    static void writeWrite(BinaryWriter writer, StoreWrite write) {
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

    /** Reads a value without a copy, because most rows are written to a file and then discarded. */
    private static StoreValue readValue(BinaryReader reader) {
        int length = reader.readCount(1);
        return new StoreValue(reader.unsafeArray(), reader.skip(length), length);
    }

    @BytesMin(CHANGE_BYTES_MIN)
    static StoreWrite readWrite(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case PUT -> new StoreWrite.Put(reader.readByteArray(), readValue(reader));
            case DELETE -> new StoreWrite.Delete(reader.readByteArray());
            default -> throw Fields.unknown("kind of store write", kind);
        };
    }
}
