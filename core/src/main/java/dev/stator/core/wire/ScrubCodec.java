package dev.stator.core.wire;

import dev.stator.core.wire.ScrubMessage.Digest;
import dev.stator.core.wire.ScrubMessage.DigestFound;
import dev.stator.core.wire.ScrubMessage.DigestWanted;
import dev.stator.core.wire.ScrubMessage.HealEnded;
import dev.stator.core.wire.ScrubMessage.HealWanted;
import dev.stator.core.wire.ScrubMessage.NoDigest;
import dev.stator.core.wire.ScrubMessage.RowDigest;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.replication.GroupId;

/** The messages of the scrub: a kind, the group, the LSN, and the fields of that kind. */
final class ScrubCodec {
    private static final int DIGEST_WANTED = 1;
    private static final int DIGEST_FOUND = 2;
    private static final int NO_DIGEST = 3;
    private static final int HEAL_WANTED = 4;
    private static final int HEAL_ENDED = 5;

    private ScrubCodec() {}

    static void write(BinaryWriter writer, ScrubMessage message) {
        switch (message) {
            case DigestWanted wanted -> {
                start(writer, DIGEST_WANTED, message);
                writer.writeBytes(wanted.from());
                writer.writeVarint(wanted.bytesMax());
                writer.writeBoolean(wanted.ofEachRow());
            }
            case DigestFound found -> {
                start(writer, DIGEST_FOUND, message);
                writer.writeBoolean(found.ofEachRow());
                writeDigest(writer, found.digest());
            }
            case NoDigest none -> {
                start(writer, NO_DIGEST, message);
                writer.writeBoolean(none.isUnreadable());
            }
            case HealWanted wanted -> {
                start(writer, HEAL_WANTED, message);
                Fields.writeNode(writer, wanted.source());
                Fields.writeList(writer, wanted.keys(), BinaryWriter::writeBytes);
            }
            case HealEnded ended -> {
                start(writer, HEAL_ENDED, message);
                writer.writeBoolean(ended.isHealed());
            }
        }
    }

    private static void start(BinaryWriter writer, int kind, ScrubMessage message) {
        writer.writeByte(kind);
        Fields.writeGroup(writer, message.group());
        writer.writeVarint(message.lsn());
    }

    private static void writeDigest(BinaryWriter writer, Digest digest) {
        writer.writeBytes(digest.to());
        writer.writeVarint(digest.bytes());
        writer.writeBytes(digest.ofState());
        writer.writeBytes(digest.ofItems());
        writer.writeBytes(digest.ofOthers());
        Fields.writeList(
                writer,
                digest.rows(),
                (to, row) -> {
                    to.writeBytes(row.key());
                    to.writeBytes(row.digest());
                });
    }

    static ScrubMessage read(BinaryReader reader) {
        int kind = reader.readByte();
        GroupId group = Fields.readGroup(reader);
        long lsn = reader.readVarint();
        return switch (kind) {
            case DIGEST_WANTED ->
                    new DigestWanted(
                            group,
                            lsn,
                            reader.readBytes(),
                            reader.readVarint32(),
                            reader.readBoolean());
            case DIGEST_FOUND ->
                    new DigestFound(group, lsn, reader.readBoolean(), readDigest(reader));
            case NO_DIGEST -> new NoDigest(group, lsn, reader.readBoolean());
            case HEAL_WANTED ->
                    new HealWanted(
                            group,
                            lsn,
                            Fields.readNode(reader),
                            Fields.readList(reader, 1, BinaryReader::readBytes));
            case HEAL_ENDED -> new HealEnded(group, lsn, reader.readBoolean());
            default -> throw Fields.unknown("kind of scrub message", kind);
        };
    }

    private static Digest readDigest(BinaryReader reader) {
        return new Digest(
                reader.readBytes(),
                reader.readVarint(),
                reader.readBytes(),
                reader.readBytes(),
                reader.readBytes(),
                Fields.readList(
                        reader, 2, from -> new RowDigest(from.readBytes(), from.readBytes())));
    }
}
