package dev.stator.protocol.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import java.util.Optional;

/**
 * The latest splits in a partition's log. Auto-admin asks for one at a time, each with a higher
 * identifier for the child than the one before.
 *
 * <pre>
 * decided(varint) (0 | 1 lsn(varint) child(varint) range)
 * </pre>
 *
 * @param decided the child of the last split that was made or declined
 * @param last the last one that was made: the partition ends where its child begins
 */
public record SplitHistory(GroupId decided, Optional<Split> last) {
    public static final SplitHistory NONE = new SplitHistory(GroupId.SYSTEM, Optional.empty());

    /**
     * A split that was made.
     *
     * @param lsn of its entry in the parent's log; the child's log begins above it
     * @param range that the child began with
     */
    public record Split(long lsn, GroupId child, KeyRange range) {}

    public static SplitHistory after(Split split) {
        return new SplitHistory(split.child(), Optional.of(split));
    }

    public SplitHistory declined(GroupId child) {
        return new SplitHistory(child, last);
    }

    /** Returns the descriptor with the range that the splits have left. */
    public ReplicaDescriptor narrow(ReplicaDescriptor origin) {
        return last.map(split ->
                        origin.withRange(new KeyRange(origin.range().from(), split.range().from())))
                .orElse(origin);
    }

    void write(BinaryWriter writer) {
        writer.writeVarint(decided.value());
        writer.writeBoolean(last.isPresent());
        last.ifPresent(split -> {
            writer.writeVarint(split.lsn());
            writer.writeVarint(split.child().value());
            SplitFields.write(writer, split.range());
        });
    }

    static SplitHistory read(BinaryReader reader) {
        return new SplitHistory(
                new GroupId(reader.readVarint()),
                reader.readBoolean()
                        ? Optional.of(
                                new Split(
                                        reader.readVarint(),
                                        new GroupId(reader.readVarint()),
                                        SplitFields.readRange(reader)))
                        : Optional.empty());
    }
}
