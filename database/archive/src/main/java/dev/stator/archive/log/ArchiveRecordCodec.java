package dev.stator.archive.log;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.EntriesDigest;
import dev.stator.protocol.format.ArchiveRecord.Entry;
import dev.stator.protocol.format.ArchiveRecord.FullCopyEnd;
import dev.stator.protocol.format.ArchiveRecord.FullCopyPage;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.protocol.format.ArchiveRecord.Split;
import dev.stator.protocol.format.ArchiveRecord.Watermark;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the records of the spool and of log objects. Numbers are varints unless a size is given.
 * A time record adds 16 to the kind.
 *
 * <pre>
 * record     kind(1) group table lsn [time-record], then by kind:
 *   1 entry           versions
 *   2 split           child range
 *   3 watermark       range closed-timestamp(8) upload-request
 *   4 full copy page  copy-id(8) page versions
 *   5 full copy end   copy-id(8) pages range valid-from(8)
 *   6 digest          entries digest(8)
 * versions   count, and for each: key(length, bytes) timestamp(8) item(length, bytes; 0: a delete)
 * range      from(length, bytes) has-end(1) [to(length, bytes)]
 * </pre>
 */
public final class ArchiveRecordCodec {
    private static final int ENTRY = 1;
    private static final int SPLIT = 2;
    private static final int WATERMARK = 3;
    private static final int FULL_COPY_PAGE = 4;
    private static final int FULL_COPY_END = 5;
    private static final int DIGEST = 6;
    private static final int HAS_TIME_RECORD = 16;

    private static final int VERSION_BYTES_MIN = 2 + Long.BYTES;

    private ArchiveRecordCodec() {}

    public static void write(BinaryWriter writer, ArchiveRecord record) {
        switch (record) {
            case Entry entry -> {
                writeHead(writer, ENTRY, record);
                writeVersions(writer, entry.versions());
            }
            case Split split -> {
                writeHead(writer, SPLIT, record);
                writer.writeVarint(split.child().value());
                writeRange(writer, split.childRange());
            }
            case Watermark watermark -> {
                writeHead(writer, WATERMARK, record);
                writeRange(writer, watermark.range());
                writer.writeFixed64(watermark.closedMicros());
                writer.writeVarint(watermark.uploadRequest());
            }
            case FullCopyPage page -> {
                writeHead(writer, FULL_COPY_PAGE, record);
                writer.writeFixed64(page.copyId());
                writer.writeVarint(page.page());
                writeVersions(writer, page.versions());
            }
            case FullCopyEnd end -> {
                writeHead(writer, FULL_COPY_END, record);
                writer.writeFixed64(end.copyId());
                writer.writeVarint(end.pages());
                writeRange(writer, end.range());
                writer.writeFixed64(end.validFromMicros());
            }
            case EntriesDigest digest -> {
                writeHead(writer, DIGEST, record);
                writer.writeVarint(digest.entries());
                writer.writeFixed64(digest.digest());
            }
        }
    }

    private static void writeHead(BinaryWriter writer, int kind, ArchiveRecord record) {
        writer.writeByte(record.timeRecord().isPresent() ? kind | HAS_TIME_RECORD : kind);
        writer.writeVarint(record.group().value());
        writer.writeVarint(record.table().value());
        writer.writeVarint(record.lsn());
        if (record.timeRecord().isPresent()) {
            record.timeRecord().write(writer);
        }
    }

    private static void writeVersions(BinaryWriter writer, List<ItemVersion> versions) {
        writer.writeVarint(versions.size());
        for (ItemVersion version : versions) {
            writer.writeBytes(version.key().bytes());
            writer.writeFixed64(version.timestampMicros());
            writer.writeBytes(version.item() == null ? Bytes.EMPTY : version.item());
        }
    }

    private static void writeRange(BinaryWriter writer, KeyRange range) {
        writer.writeBytes(range.from().bytes());
        writer.writeBoolean(range.to() != null);
        if (range.to() != null) {
            writer.writeBytes(range.to().bytes());
        }
    }

    /**
     * Decodes the next record.
     *
     * @throws MalformedEncodingException if the next bytes are not a record
     */
    public static ArchiveRecord read(BinaryReader reader) {
        try {
            return readRecord(reader);
        } catch (IllegalArgumentException e) {
            throw new MalformedEncodingException("not a record of the archive: " + e.getMessage());
        }
    }

    private static ArchiveRecord readRecord(BinaryReader reader) {
        int kind = reader.readByte();
        GroupId group = new GroupId(reader.readVarint());
        TableId table = new TableId(reader.readVarint());
        long lsn = reader.readVarint();
        if (lsn < 0) {
            throw new MalformedEncodingException("a record with the LSN " + lsn);
        }
        TimeRecord timeRecord =
                kind == (ENTRY | HAS_TIME_RECORD) || kind == (WATERMARK | HAS_TIME_RECORD)
                        ? TimeRecord.read(reader)
                        : TimeRecord.NONE;
        return switch (kind) {
            case ENTRY, ENTRY | HAS_TIME_RECORD ->
                    new Entry(group, table, lsn, readVersions(reader), timeRecord);
            case SPLIT ->
                    new Split(
                            group, table, lsn, new GroupId(reader.readVarint()), readRange(reader));
            case WATERMARK, WATERMARK | HAS_TIME_RECORD ->
                    new Watermark(
                            group,
                            table,
                            lsn,
                            readRange(reader),
                            reader.readFixed64(),
                            reader.readVarint(),
                            timeRecord);
            case FULL_COPY_PAGE ->
                    new FullCopyPage(
                            group,
                            table,
                            lsn,
                            reader.readFixed64(),
                            reader.readVarint32(),
                            readVersions(reader));
            case FULL_COPY_END ->
                    new FullCopyEnd(
                            group,
                            table,
                            lsn,
                            reader.readFixed64(),
                            reader.readVarint32(),
                            readRange(reader),
                            reader.readFixed64());
            case DIGEST ->
                    new EntriesDigest(
                            group, table, lsn, reader.readVarint32(), reader.readFixed64());
            default -> throw new MalformedEncodingException("unknown kind of record: " + kind);
        };
    }

    private static List<ItemVersion> readVersions(BinaryReader reader) {
        int count = reader.readCount(VERSION_BYTES_MIN);
        List<ItemVersion> versions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            PlacementKey key = new PlacementKey(reader.readBytes());
            long timestampMicros = reader.readFixed64();
            Bytes item = reader.readBytes();
            versions.add(new ItemVersion(key, timestampMicros, item.isEmpty() ? null : item));
        }
        return versions;
    }

    private static KeyRange readRange(BinaryReader reader) {
        PlacementKey from = new PlacementKey(reader.readBytes());
        return new KeyRange(
                from, reader.readBoolean() ? new PlacementKey(reader.readBytes()) : null);
    }
}
