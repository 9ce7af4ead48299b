package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.replication.GroupId;

/**
 * A partition, for operators.
 *
 * @param leader by name; empty where none is known
 * @param contents as they were last counted
 * @param heat of all its replicas together
 * @param split what is under way or stands against it, in words; empty for nothing
 */
public record PartitionReport(
        Owner owner,
        KeyRange range,
        String leader,
        Contents contents,
        SplitMessage.Finding heat,
        String split) {
    static final int BYTES_MIN = 12;

    /**
     * What it is a partition of.
     *
     * @param index empty for the table itself
     */
    public record Owner(String accountId, String table, String index) {}

    public GroupId group() {
        return heat.group();
    }

    /** Returns the same with another leader. */
    public PartitionReport ledBy(String node) {
        return new PartitionReport(owner, range, node, contents, heat, split);
    }

    static void write(BinaryWriter writer, PartitionReport report) {
        writer.writeString(report.owner.accountId);
        writer.writeString(report.owner.table);
        writer.writeString(report.owner.index);
        Fields.writeRange(writer, report.range);
        writer.writeString(report.leader);
        Fields.writeContents(writer, report.contents);
        SplitCodec.writeFinding(writer, report.heat);
        writer.writeString(report.split);
    }

    static PartitionReport read(BinaryReader reader) {
        return new PartitionReport(
                new Owner(reader.readString(), reader.readString(), reader.readString()),
                Fields.readRange(reader),
                reader.readString(),
                Fields.readContents(reader),
                SplitCodec.readFinding(reader),
                reader.readString());
    }
}
