package dev.stator.archive.log;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.BaseEnd;
import dev.stator.protocol.format.ArchiveRecord.BasePage;
import dev.stator.protocol.format.ArchiveRecord.Digest;
import dev.stator.protocol.format.ArchiveRecord.Entry;
import dev.stator.protocol.format.ArchiveRecord.Mark;
import dev.stator.protocol.format.ArchiveRecord.Split;
import dev.stator.protocol.format.ArchiveRecord.Version;
import dev.stator.protocol.format.Dating;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the records of the spool and of log objects. Numbers are varints unless a size is given.
 *
 * <pre>
 * record     kind(1) group table lsn [dating], then by kind. With a dating, the kind is 16 higher
 *   1 entry      versions
 *   2 split      child range
 *   3 mark       range settled(8) demand
 *   4 base page  base(8) page versions
 *   5 base end   base(8) pages range valid-from(8)
 *   6 digest     entries digest(8)
 * versions   count, and for each: key(length, bytes) timestamp(8) item(length, bytes; 0: a delete)
 * range      from(length, bytes) has-end(1) [to(length, bytes)]
 * </pre>
 */
public final class ArchiveRecordCodec {
    private static final int ENTRY = 1;
    private static final int SPLIT = 2;
    private static final int MARK = 3;
    private static final int BASE_PAGE = 4;
    private static final int BASE_END = 5;
    private static final int DIGEST = 6;
    private static final int DATED = 16;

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
            case Mark mark -> {
                writeHead(writer, MARK, record);
                writeRange(writer, mark.range());
                writer.writeFixed64(mark.settledMicros());
                writer.writeVarint(mark.demand());
            }
            case BasePage page -> {
                writeHead(writer, BASE_PAGE, record);
                writer.writeFixed64(page.baseId());
                writer.writeVarint(page.page());
                writeVersions(writer, page.versions());
            }
            case BaseEnd end -> {
                writeHead(writer, BASE_END, record);
                writer.writeFixed64(end.baseId());
                writer.writeVarint(end.pages());
                writeRange(writer, end.range());
                writer.writeFixed64(end.validFromMicros());
            }
            case Digest digest -> {
                writeHead(writer, DIGEST, record);
                writer.writeVarint(digest.entries());
                writer.writeFixed64(digest.digest());
            }
        }
    }

    private static void writeHead(BinaryWriter writer, int kind, ArchiveRecord record) {
        writer.writeByte(record.dating().isPresent() ? kind | DATED : kind);
        writer.writeVarint(record.group().value());
        writer.writeVarint(record.table().value());
        writer.writeVarint(record.lsn());
        if (record.dating().isPresent()) {
            record.dating().write(writer);
        }
    }

    private static void writeVersions(BinaryWriter writer, List<Version> versions) {
        writer.writeVarint(versions.size());
        for (Version version : versions) {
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
     * @throws MalformedEncodingException if the next bytes are no record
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
        Dating dating =
                kind == (ENTRY | DATED) || kind == (MARK | DATED)
                        ? Dating.read(reader)
                        : Dating.NONE;
        return switch (kind) {
            case ENTRY, ENTRY | DATED -> new Entry(group, table, lsn, readVersions(reader), dating);
            case SPLIT ->
                    new Split(
                            group, table, lsn, new GroupId(reader.readVarint()), readRange(reader));
            case MARK, MARK | DATED ->
                    new Mark(
                            group,
                            table,
                            lsn,
                            readRange(reader),
                            reader.readFixed64(),
                            reader.readVarint(),
                            dating);
            case BASE_PAGE ->
                    new BasePage(
                            group,
                            table,
                            lsn,
                            reader.readFixed64(),
                            reader.readVarint32(),
                            readVersions(reader));
            case BASE_END ->
                    new BaseEnd(
                            group,
                            table,
                            lsn,
                            reader.readFixed64(),
                            reader.readVarint32(),
                            readRange(reader),
                            reader.readFixed64());
            case DIGEST ->
                    new Digest(group, table, lsn, reader.readVarint32(), reader.readFixed64());
            default -> throw new MalformedEncodingException("unknown kind of record: " + kind);
        };
    }

    private static List<Version> readVersions(BinaryReader reader) {
        int count = reader.readCount(VERSION_BYTES_MIN);
        List<Version> versions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            PlacementKey key = new PlacementKey(reader.readBytes());
            long timestampMicros = reader.readFixed64();
            Bytes item = reader.readBytes();
            versions.add(new Version(key, timestampMicros, item.isEmpty() ? null : item));
        }
        return versions;
    }

    private static KeyRange readRange(BinaryReader reader) {
        PlacementKey from = new PlacementKey(reader.readBytes());
        return new KeyRange(
                from, reader.readBoolean() ? new PlacementKey(reader.readBytes()) : null);
    }
}
