package dev.stator.protocol.items;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.protocol.encoding.Fields;

/** Versions in stored formats and in the messages of partitions. */
public final class VersionFields {
    private VersionFields() {}

    public static void write(BinaryWriter writer, Version version) {
        writer.writeFixed64(version.micros());
        writer.writeString(version.region());
        writer.writeVarint(
                2 * Integer.toUnsignedLong(version.timesKept()) + (version.isDelete() ? 1 : 0));
    }

    public static Version readVersion(BinaryReader reader) {
        long micros = reader.readFixed64();
        String region = reader.readString();
        long rest = reader.readVarint();
        return new Version(micros, region, (rest & 1) == 1, (int) (rest >>> 1));
    }

    public static void write(BinaryWriter writer, VersionedItem item) {
        Fields.writeKey(writer, item.key());
        write(writer, item.version());
        Fields.writeItem(writer, item.item());
        writer.writeVarint(item.round());
    }

    /** The attributes stay encoded until they are read. */
    public static VersionedItem readItem(BinaryReader reader) {
        return new VersionedItem(
                Fields.readKey(reader),
                readVersion(reader),
                Fields.readOptional(reader, ItemCodec::readEncoded),
                reader.readVarint());
    }
}
