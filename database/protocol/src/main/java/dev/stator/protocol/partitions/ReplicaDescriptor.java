package dev.stator.protocol.partitions;

import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableSchema;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.List;
import java.util.Optional;

/**
 * Describes a replica to the node that hosts it.
 *
 * @param tableId the prefix of its items in the store
 * @param range in messages and in the WAL, the partition's initial range. Its log records how
 *     splits have narrowed it
 * @param members in an order that all replicas share; the first is the preferred leader
 * @param localSchema present if the table has local secondary indexes, which never change; see
 *     {@link TableSchema#local}. The range then never divides an item collection, because index
 *     entries are stored with their items and a collection has one size
 */
public record ReplicaDescriptor(
        GroupId group,
        long tableId,
        KeyRange range,
        List<Member> members,
        Optional<TableSchema> localSchema) {

    public ReplicaDescriptor {
        members = List.copyOf(members);
    }

    public ReplicaDescriptor withMembers(List<Member> others) {
        return new ReplicaDescriptor(group, tableId, range, others, localSchema);
    }

    public ReplicaDescriptor withRange(KeyRange other) {
        return new ReplicaDescriptor(group, tableId, other, members, localSchema);
    }

    /** Describes a partition without local secondary indexes. */
    public ReplicaDescriptor(GroupId group, long tableId, KeyRange range, List<Member> members) {
        this(group, tableId, range, members, Optional.empty());
    }
}
