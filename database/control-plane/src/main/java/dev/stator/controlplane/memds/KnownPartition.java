package dev.stator.controlplane.memds;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.key.XxHash64;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.partitions.Members;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What MemDS knows of a partition.
 *
 * @param partition the descriptor from its table's record
 * @param report the latest route that a leader has reported; null until there is one
 */
record KnownPartition(PartitionDescriptor partition, @Nullable GroupRoute report) {
    /** Returns a hash of the contents that is the same on every MemDS node. */
    long hash() {
        BinaryWriter writer = new BinaryWriter(256);
        PlacementKey to = partition.range().to();
        writer.writeVarint(partition.groupId());
        writer.writeBytes(partition.range().from().bytes());
        writer.writeBytes(to == null ? Bytes.EMPTY : to.bytes());
        write(writer, Members.of(partition));
        if (report != null) {
            writer.writeVarint(report.ballotRound());
            write(writer, report.leader());
            write(writer, report.members());
        }
        return XxHash64.hash(writer.unsafeArray(), 0, writer.size());
    }

    private static void write(BinaryWriter writer, List<Member> members) {
        writer.writeVarint(members.size());
        for (Member member : members) {
            write(writer, member.node());
            writer.writeBoolean(member.votes());
            writer.writeBoolean(member.role() == Member.Role.STORAGE);
        }
    }

    private static void write(BinaryWriter writer, NodeId node) {
        writer.writeFixed64(node.high());
        writer.writeFixed64(node.low());
    }
}
