package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/** The parts of messages and entries that are about streams. */
public final class StreamFields {
    private static final EnumCode<StreamViewType> VIEW_TYPES =
            EnumCode.of(
                    List.of(
                            StreamViewType.KEYS_ONLY,
                            StreamViewType.NEW_IMAGE,
                            StreamViewType.OLD_IMAGE,
                            StreamViewType.NEW_AND_OLD_IMAGES));

    /** No origin, no opening, and the end. */
    private static final int LINE_BYTES_MIN = 3;

    private static final int OF_GROUP = 1;
    private static final int FIRST = 2;

    private StreamFields() {}

    public static void write(BinaryWriter writer, StreamBounds bounds) {
        writer.writeString(bounds.label());
        writer.writeVarint(bounds.sinceLsn());
        writer.writeVarint(bounds.untilLsn());
    }

    public static StreamBounds readBounds(BinaryReader reader) {
        return new StreamBounds(reader.readString(), reader.readVarint(), reader.readVarint());
    }

    static void write(BinaryWriter writer, StreamName name) {
        writer.writeString(name.tableName());
        writer.writeString(name.label());
    }

    static StreamName readName(BinaryReader reader) {
        return new StreamName(reader.readString(), reader.readString());
    }

    static void write(BinaryWriter writer, StreamShardChoice choice) {
        switch (choice) {
            case StreamShardChoice.OfGroup(long groupId) -> {
                writer.writeByte(OF_GROUP);
                writer.writeVarint(groupId);
            }
            case StreamShardChoice.First(int count, var after, var parent) -> {
                writer.writeByte(FIRST);
                writer.writeVarint(count);
                writeStreamShard(writer, after);
                writeStreamShard(writer, parent);
            }
        }
    }

    static StreamShardChoice readChoice(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case OF_GROUP -> new StreamShardChoice.OfGroup(reader.readVarint());
            case FIRST ->
                    new StreamShardChoice.First(
                            reader.readVarint32(),
                            readStreamShard(reader),
                            readStreamShard(reader));
            default -> throw Fields.unknown("choice of shards", kind);
        };
    }

    private static void writeStreamShard(BinaryWriter writer, Optional<StreamShardName> shard) {
        Fields.writeOptional(
                writer,
                shard,
                (out, name) -> {
                    out.writeVarint(name.openedAtMillis());
                    out.writeVarint(name.groupId());
                });
    }

    private static Optional<StreamShardName> readStreamShard(BinaryReader reader) {
        return Fields.readOptional(
                reader, in -> new StreamShardName(in.readVarint(), in.readVarint()));
    }

    static void write(BinaryWriter writer, StreamViewType viewType) {
        VIEW_TYPES.write(writer, viewType);
    }

    static StreamViewType readViewType(BinaryReader reader) {
        return VIEW_TYPES.read(reader);
    }

    /**
     * Writes a stream whose shards are those that it began with: nodes that do not know others read
     * it.
     */
    static void writeAsItBegan(BinaryWriter writer, StreamDescriptor stream) {
        writeHead(writer, stream);
        String label = stream.stream().label();
        Fields.writeList(
                writer,
                stream.bounds(),
                (out, line) ->
                        write(
                                out,
                                new StreamBounds(label, line.last().sinceLsn(), line.untilLsn())));
    }

    static StreamDescriptor readAsItBegan(BinaryReader reader) {
        return readStream(
                reader,
                1 + 2,
                createdAtMillis -> StreamShardLine.first(readBounds(reader), createdAtMillis));
    }

    static void write(BinaryWriter writer, StreamDescriptor stream) {
        writeHead(writer, stream);
        Fields.writeList(writer, stream.bounds(), StreamFields::write);
    }

    static StreamDescriptor readStream(BinaryReader reader) {
        return readStream(reader, LINE_BYTES_MIN, _ -> readLine(reader));
    }

    private static void writeHead(BinaryWriter writer, StreamDescriptor stream) {
        Fields.writeTable(writer, stream.table());
        writer.writeBoolean(stream.stream().enabled());
        write(writer, stream.stream().viewType());
        writer.writeString(stream.stream().label());
        writer.writeVarint(stream.createdAtMillis());
    }

    /**
     * @param line reads one, of a stream that was made at the given time
     */
    private static StreamDescriptor readStream(
            BinaryReader reader, int lineBytesMin, LongFunction<StreamShardLine> line) {
        TableDescriptor table = Fields.readTable(reader);
        TableSettings.Stream stream =
                new TableSettings.Stream(
                        reader.readBoolean(), readViewType(reader), reader.readString());
        long createdAtMillis = reader.readVarint();
        try {
            return new StreamDescriptor(
                    table,
                    stream,
                    createdAtMillis,
                    Fields.readList(reader, lineBytesMin, _ -> line.apply(createdAtMillis)));
        } catch (IllegalArgumentException e) {
            throw new MalformedEncodingException(String.valueOf(e.getMessage()));
        }
    }

    private static void write(BinaryWriter writer, StreamShardLine line) {
        writeStreamShard(writer, line.origin());
        Fields.writeList(
                writer,
                line.openings(),
                (out, opening) -> {
                    out.writeVarint(opening.sinceLsn());
                    out.writeVarint(opening.atMillis());
                });
        writer.writeVarint(line.untilLsn());
    }

    private static StreamShardLine readLine(BinaryReader reader) {
        return new StreamShardLine(
                readStreamShard(reader),
                Fields.readList(
                        reader,
                        2,
                        in -> new StreamShardLine.Opening(in.readVarint(), in.readVarint())),
                reader.readVarint());
    }

    static void write(BinaryWriter writer, ItemChange change) {
        writer.writeVarint(change.lsn());
        Fields.writeItem(writer, change.before());
        Fields.writeItem(writer, change.after());
        writer.writeFixed64(change.timestampMicros());
        writer.writeBoolean(change.expired());
    }

    static ItemChange readChange(BinaryReader reader) {
        return new ItemChange(
                reader.readVarint(),
                Fields.readItem(reader),
                Fields.readItem(reader),
                reader.readFixed64(),
                reader.readBoolean());
    }
}
