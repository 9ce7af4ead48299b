package dev.stator.protocol.streams;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.encoding.Fields;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.VersionFields;

/** Encodes stream bounds and stream records, for log entries and the answers of partitions. */
public final class StreamFields {
    private StreamFields() {}

    public static void write(BinaryWriter writer, StreamBounds bounds) {
        writer.writeString(bounds.label());
        writer.writeVarint(bounds.sinceLsn());
        writer.writeVarint(bounds.untilLsn());
    }

    public static StreamBounds readBounds(BinaryReader reader) {
        return new StreamBounds(reader.readString(), reader.readVarint(), reader.readVarint());
    }

    public static void write(BinaryWriter writer, ItemChange change) {
        writer.writeVarint(change.lsn());
        Fields.writeItem(writer, change.before());
        Fields.writeItem(writer, change.after());
        writer.writeFixed64(change.timestampMicros());
        writer.writeBoolean(change.expired());
    }

    public static void writeWrite(BinaryWriter writer, ItemChange change) {
        writer.writeVarint(change.lsn());
        writer.writeFixed64(change.timestampMicros());
        VersionFields.write(writer, change.write().orElseThrow());
    }

    public static ItemChange readWrite(BinaryReader reader) {
        return ItemChange.ofWrite(
                reader.readVarint(), reader.readFixed64(), VersionFields.readItem(reader));
    }

    public static ItemChange readChange(BinaryReader reader) {
        return new ItemChange(
                reader.readVarint(),
                Fields.readItem(reader),
                Fields.readItem(reader),
                reader.readFixed64(),
                reader.readBoolean());
    }
}
