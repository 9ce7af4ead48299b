package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.replication.GroupId;

/**
 * What one replica tells of its partition's scrub.
 *
 * @param lsn the last entry that the replica has taken; the highest one marks the newest report
 * @param ageMillis the time since the last verification; without one, since the scrub first knew
 *     the partition
 */
public record ScrubReport(
        GroupId group, long lsn, ScrubState state, long ageMillis, boolean isOverdue) {
    static final int BYTES_MIN = 9;

    static void write(BinaryWriter writer, ScrubReport report) {
        Fields.writeGroup(writer, report.group);
        writer.writeVarint(report.lsn);
        report.state.write(writer);
        writer.writeVarint(report.ageMillis);
        writer.writeBoolean(report.isOverdue);
    }

    static ScrubReport read(BinaryReader reader) {
        return new ScrubReport(
                Fields.readGroup(reader),
                reader.readVarint(),
                ScrubState.read(reader),
                reader.readVarint(),
                reader.readBoolean());
    }
}
