package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A split that may have been sent to the parent's leader. It stays in the table's record until the
 * parent's log has applied or declined it.
 *
 * @param key the lowest key of the child
 * @param preferredLeader the member that is to lead the child
 * @param reason the cause, as operators see it
 */
public record PlannedSplit(
        GroupId parent, GroupId child, PlacementKey key, NodeId preferredLeader, String reason) {
    private static final String PARENT = "Parent";
    private static final String CHILD = "Child";
    private static final String KEY = "Key";
    private static final String REASON = "Reason";

    AttributeValue encode() {
        AttributesBuilder entry = new AttributesBuilder();
        entry.put(PARENT, new AttributeValue.N(DecimalNumber.of(parent.value())));
        entry.put(CHILD, new AttributeValue.N(DecimalNumber.of(child.value())));
        entry.put(KEY, new AttributeValue.B(key.bytes()));
        entry.put(SystemItems.NODE, new AttributeValue.B(SystemItems.encode(preferredLeader)));
        entry.put(REASON, new AttributeValue.S(reason));
        return entry.toMap();
    }

    static PlannedSplit decode(AttributeValue encoded) {
        if (encoded instanceof AttributeValue.M(var attributes)
                && attributes.get(KEY) instanceof AttributeValue.B(Bytes key)) {
            Item entry = new Item(attributes);
            return new PlannedSplit(
                    new GroupId(SystemItems.number(entry, PARENT)),
                    new GroupId(SystemItems.number(entry, CHILD)),
                    new PlacementKey(key),
                    SystemItems.node(entry),
                    SystemItems.string(entry, REASON));
        }
        throw new MalformedEncodingException("not a split");
    }

    /** Returns the index of the parent among the partitions; negative if it is not among them. */
    public int indexIn(List<PartitionDescriptor> partitions) {
        for (int i = 0; i < partitions.size(); i++) {
            if (partitions.get(i).groupId() == parent.value()) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the partitions as they are after the split. */
    List<PartitionDescriptor> applyTo(List<PartitionDescriptor> partitions) {
        int index = indexIn(partitions);
        if (index < 0) {
            return partitions;
        }
        PartitionDescriptor original = partitions.get(index);
        Invariants.check(
                original.range().contains(key),
                "a split is outside its parent",
                original.range(),
                key);
        List<MemberDescriptor> members = new ArrayList<>(original.members());
        members.sort(
                Comparator.comparing(member ->
                        !new NodeId(member.nodeHigh(), member.nodeLow()).equals(preferredLeader)));
        List<PartitionDescriptor> result = new ArrayList<>(partitions);
        result.set(
                index,
                new PartitionDescriptor(
                        original.partitionId(),
                        new KeyRange(original.range().from(), key),
                        original.groupId(),
                        original.members()));
        result.add(
                index + 1,
                new PartitionDescriptor(
                        child.value(),
                        new KeyRange(key, original.range().to()),
                        child.value(),
                        members));
        return result;
    }
}
