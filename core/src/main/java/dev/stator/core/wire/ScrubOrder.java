package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.replication.GroupId;
import java.util.List;

/**
 * What an operator wants scrubbed now. Repeating an order for passes changes nothing.
 *
 * @param files whether every node is to check its own files
 */
public record ScrubOrder(List<Pass> passes, boolean files) {
    public static final ScrubOrder NONE = new ScrubOrder(List.of(), false);

    public ScrubOrder {
        passes = List.copyOf(passes);
    }

    /** Asks for a pass of a group with a higher number than {@code after}. */
    public record Pass(GroupId group, long after) {}

    void write(BinaryWriter writer) {
        Fields.writeList(
                writer,
                passes,
                (to, pass) -> {
                    Fields.writeGroup(to, pass.group);
                    to.writeVarint(pass.after);
                });
        writer.writeBoolean(files);
    }

    static ScrubOrder read(BinaryReader reader) {
        return new ScrubOrder(
                Fields.readList(
                        reader, 2, from -> new Pass(Fields.readGroup(from), from.readVarint())),
                reader.readBoolean());
    }
}
