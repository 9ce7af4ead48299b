package dev.stator.core.wire;

import dev.stator.core.wire.CanaryMessage.Entrance;
import dev.stator.core.wire.CanaryMessage.Objection;
import dev.stator.core.wire.CanaryMessage.Presence;
import dev.stator.core.wire.CanaryMessage.Stamp;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;

/** The messages between nodes and canaries. */
final class CanaryCodec {
    /** Their kind among all messages. */
    static final int KIND = 61;

    private static final int PRESENCE = 1;
    private static final int OBJECTION = 2;

    private CanaryCodec() {}

    static void write(BinaryWriter writer, CanaryMessage message) {
        switch (message) {
            case Presence(Stamp stamp, var entrance) -> {
                writer.writeByte(PRESENCE);
                write(writer, stamp);
                Fields.writeOptional(writer, entrance, CanaryCodec::writeEntrance);
            }
            case Objection(Stamp stamp, String problem) -> {
                writer.writeByte(OBJECTION);
                write(writer, stamp);
                writer.writeString(problem);
            }
        }
    }

    static CanaryMessage read(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case PRESENCE ->
                    new Presence(
                            readStamp(reader),
                            Fields.readOptional(
                                    reader, in -> new Entrance(in.readString(), in.readString())));
            case OBJECTION -> new Objection(readStamp(reader), reader.readString());
            default -> throw Fields.unknown("kind of message about canaries", kind);
        };
    }

    private static void write(BinaryWriter writer, Stamp stamp) {
        writer.writeFixed64(stamp.run());
        writer.writeFixed64(stamp.sentNanos());
    }

    private static Stamp readStamp(BinaryReader reader) {
        return new Stamp(reader.readFixed64(), reader.readFixed64());
    }

    private static void writeEntrance(BinaryWriter writer, Entrance entrance) {
        writer.writeString(entrance.url());
        writer.writeString(entrance.secret());
    }
}
