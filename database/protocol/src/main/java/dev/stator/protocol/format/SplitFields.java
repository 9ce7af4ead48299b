package dev.stator.protocol.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The body of a {@link Command.SplitOff}.
 *
 * <pre>
 * split-off := child(varint) range members metadata count(varint) position* count(varint) prepared*
 * range     := key (0 | 1 key)
 * members   := length(varint) bytes                 as the payload of a configuration
 * metadata  := 0 | 1 length(varint) command
 * position  := source(varint) position             see FeedPosition
 * prepared  := length(varint) command
 * </pre>
 */
final class SplitFields {
    private static final int POSITION_BYTES_MIN = 4;

    private SplitFields() {}

    static void write(BinaryWriter writer, Command.SplitOff split) {
        writer.writeVarint(split.child().value());
        write(writer, split.range());
        writer.writeBytes(Configuration.first(split.members()).encode());
        writer.writeBoolean(split.metadata().isPresent());
        split.metadata()
                .ifPresent(metadata ->
                        writer.writeBytes(CommandCodec.encode(new Command.TableDefined(metadata))));
        writer.writeVarint(split.positions().size());
        split.positions()
                .forEach((source, position) -> {
                    writer.writeVarint(source.value());
                    position.write(writer);
                });
        writer.writeVarint(split.prepared().size());
        split.prepared().forEach(prepared -> writer.writeBytes(CommandCodec.encode(prepared)));
    }

    static Command.SplitOff read(BinaryReader reader) {
        GroupId child = new GroupId(reader.readVarint());
        KeyRange range = readRange(reader);
        List<Member> members = readMembers(reader);
        Optional<TableMetadata> metadata =
                reader.readBoolean()
                        ? Optional.of(readInner(reader, Command.TableDefined.class).metadata())
                        : Optional.empty();
        SortedMap<GroupId, FeedPosition> positions = new TreeMap<>();
        for (int left = reader.readCount(POSITION_BYTES_MIN); left > 0; left--) {
            positions.put(new GroupId(reader.readVarint()), FeedPosition.read(reader));
        }
        List<Command.Prepared> prepared = new ArrayList<>();
        for (int left = reader.readCount(1); left > 0; left--) {
            prepared.add(readInner(reader, Command.Prepared.class));
        }
        return new Command.SplitOff(child, range, members, metadata, positions, prepared);
    }

    private static <C extends Command> C readInner(BinaryReader reader, Class<C> kind) {
        byte[] encoded = reader.readByteArray();
        Command command = CommandCodec.isSplit(encoded) ? null : CommandCodec.decode(encoded);
        if (command == null || !kind.isInstance(command)) {
            throw new MalformedEncodingException("a split with another command than it may hold");
        }
        return kind.cast(command);
    }

    private static List<Member> readMembers(BinaryReader reader) {
        try {
            return Configuration.decode(0, Ballot.NONE, reader.readByteArray()).members();
        } catch (IllegalArgumentException e) {
            throw new MalformedEncodingException("a split without members for its child");
        }
    }

    static void write(BinaryWriter writer, KeyRange range) {
        PlacementKey to = range.to();
        writer.writeBytes(range.from().bytes());
        writer.writeBoolean(to != null);
        if (to != null) {
            writer.writeBytes(to.bytes());
        }
    }

    static KeyRange readRange(BinaryReader reader) {
        PlacementKey from = new PlacementKey(reader.readBytes());
        PlacementKey to = reader.readBoolean() ? new PlacementKey(reader.readBytes()) : null;
        if (to != null && from.compareTo(to) >= 0) {
            throw new MalformedEncodingException("a child without keys");
        }
        return new KeyRange(from, to);
    }
}
