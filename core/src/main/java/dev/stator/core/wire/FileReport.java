package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.List;

/**
 * What a node tells of the scrub of its own files, such as the change log and the identity.
 *
 * @param checkedMillis when the last check in this run of the node began, or zero if none has ended
 * @param isRunning whether a check is under way or asked for
 * @param damaged the files that have failed the last check, relative to the data directory
 */
public record FileReport(long checkedMillis, boolean isRunning, List<String> damaged) {
    public static final FileReport NONE = new FileReport(0, false, List.of());

    public FileReport {
        damaged = List.copyOf(damaged);
    }

    void write(BinaryWriter writer) {
        writer.writeVarint(checkedMillis);
        writer.writeBoolean(isRunning);
        Fields.writeList(writer, damaged, BinaryWriter::writeString);
    }

    static FileReport read(BinaryReader reader) {
        return new FileReport(
                reader.readVarint(),
                reader.readBoolean(),
                Fields.readList(reader, 1, BinaryReader::readString));
    }
}
