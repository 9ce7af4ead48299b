package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.reports.ReplicaIndex;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.partitions.Members;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Writes the members that leaders report to the tables' records. It changes one record at a time,
 * so that clients' requests get their turn in between.
 */
final class RecordedMembers {
    private final AdminContext context;
    private final SequencedSet<TableId> outdated = new LinkedHashSet<>();
    private boolean isWriting;

    RecordedMembers(AdminContext context) {
        this.context = context;
    }

    boolean isIdle() {
        return !isWriting;
    }

    void compare(ReplicaIndex.Group group) {
        if (!currentMembers(group.partition()).equals(group.partition().members())) {
            outdated.add(group.table());
            if (!isWriting) {
                writeNext();
            }
        }
    }

    private void writeNext() {
        isWriting = !outdated.isEmpty();
        if (isWriting) {
            context.change(
                    outdated.removeFirst(),
                    record -> record.withMembers(this::currentMembers),
                    this::writeNext);
        }
    }

    /**
     * Returns the reported members if all are storage replicas. Otherwise the record stays as it
     * is, and keeps the member that is down.
     */
    private List<MemberDescriptor> currentMembers(PartitionDescriptor partition) {
        return context.routes()
                .find(new GroupId(partition.groupId()))
                .map(GroupRoute::members)
                .filter(members -> members.stream().allMatch(m -> m.role() == Member.Role.STORAGE))
                .map(members -> members.stream().map(Members::describe).toList())
                .orElse(partition.members());
    }
}
