package dev.stator.controlplane.memds;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.partitions.Members;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes what is known of a partition in about 30 bytes. A node with its role is a small number,
 * which means nothing to other MemDS nodes. Numbers are never reused: there are three at most for
 * each node that the cluster has had since this process began.
 *
 * <pre>
 * partition := firstKey group end partitionId members report
 * end       := key, empty where the range has none
 * members   := count number*
 * report    := 0 | 1 leader round | 2 leader round members
 * </pre>
 */
final class PartitionCodec {
    private static final int NO_REPORT = 0;
    private static final int SAME_MEMBERS = 1;
    private static final int OTHER_MEMBERS = 2;

    private final List<Member> members = new ArrayList<>();

    /** The index of each member in {@link #members}. The map is never iterated. */
    private final Map<Member, Integer> numbers = new HashMap<>();

    byte[] encode(KnownPartition known) {
        PartitionDescriptor partition = known.partition();
        PlacementKey to = partition.range().to();
        List<Member> recorded = Members.of(partition);
        BinaryWriter writer = new BinaryWriter(64);
        writer.writeBytes(partition.range().from().bytes());
        writer.writeVarint(partition.groupId());
        writer.writeBytes(to == null ? Bytes.EMPTY : to.bytes());
        writer.writeZigzag(partition.partitionId() - partition.groupId());
        write(writer, recorded);
        GroupRoute report = known.report();
        if (report == null) {
            writer.writeByte(NO_REPORT);
            return writer.toByteArray();
        }
        boolean areSame = report.members().equals(recorded);
        writer.writeByte(areSame ? SAME_MEMBERS : OTHER_MEMBERS);
        write(writer, new Member(report.leader(), Member.Role.STORAGE));
        writer.writeVarint(report.ballotRound());
        if (!areSame) {
            write(writer, report.members());
        }
        return writer.toByteArray();
    }

    private void write(BinaryWriter writer, List<Member> group) {
        writer.writeVarint(group.size());
        group.forEach(member -> write(writer, member));
    }

    private void write(BinaryWriter writer, Member member) {
        Integer number = numbers.get(member);
        if (number == null) {
            number = members.size();
            members.add(member);
            numbers.put(member, number);
        }
        writer.writeVarint(number);
    }

    static int compareFirstKey(BinaryReader encoded, PlacementKey key) {
        int length = encoded.readVarint32();
        int from = encoded.position();
        byte[] other = key.bytes().unsafeArray();
        return Arrays.compareUnsigned(
                encoded.unsafeArray(), from, from + length, other, 0, other.length);
    }

    static long group(BinaryReader encoded) {
        encoded.skip(encoded.readVarint32());
        return encoded.readVarint();
    }

    KnownPartition decode(BinaryReader encoded) {
        PlacementKey from = new PlacementKey(encoded.readBytes());
        GroupId group = new GroupId(encoded.readVarint());
        KeyRange range = readRange(from, encoded);
        long partitionId = group.value() + encoded.readZigzag();
        List<Member> recorded = readMembers(encoded);
        List<MemberDescriptor> described = new ArrayList<>(recorded.size());
        recorded.forEach(member -> described.add(Members.describe(member)));
        return new KnownPartition(
                new PartitionDescriptor(partitionId, range, group.value(), described),
                readReport(group, recorded, encoded));
    }

    /** Decodes only the route, which is all that a router needs. */
    PartitionRoute route(BinaryReader encoded) {
        PlacementKey from = new PlacementKey(encoded.readBytes());
        GroupId group = new GroupId(encoded.readVarint());
        KeyRange range = readRange(from, encoded);
        encoded.readZigzag();
        List<Member> recorded = readMembers(encoded);
        GroupRoute report = readReport(group, recorded, encoded);
        return report == null
                ? new PartitionRoute(group, range, recorded, Optional.empty(), 0)
                : new PartitionRoute(
                        group,
                        range,
                        report.members(),
                        Optional.of(report.leader()),
                        report.ballotRound());
    }

    private static KeyRange readRange(PlacementKey from, BinaryReader encoded) {
        Bytes to = encoded.readBytes();
        return new KeyRange(from, to.isEmpty() ? null : new PlacementKey(to));
    }

    private @Nullable GroupRoute readReport(
            GroupId group, List<Member> recorded, BinaryReader encoded) {
        int kind = encoded.readByte();
        if (kind == NO_REPORT) {
            return null;
        }
        NodeId leader = members.get(encoded.readVarint32()).node();
        long round = encoded.readVarint();
        return new GroupRoute(
                group, leader, kind == SAME_MEMBERS ? recorded : readMembers(encoded), round);
    }

    private List<Member> readMembers(BinaryReader encoded) {
        Member[] read = new Member[encoded.readVarint32()];
        for (int i = 0; i < read.length; i++) {
            read[i] = members.get(encoded.readVarint32());
        }
        return List.of(read);
    }
}
