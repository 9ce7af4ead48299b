package dev.stator.server.roles.node;

import dev.stator.controlplane.autoadmin.records.SystemItems;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.server.roles.runtime.NodePlan;
import java.util.List;
import java.util.Optional;

/**
 * Describes the system group as it begins: on the first three initial nodes with the role storage.
 */
final class SystemReplica {
    private static final int MEMBERS = 3;

    private SystemReplica() {}

    /** Returns a node's replica, or empty if the node is not among the group's initial members. */
    static Optional<ReplicaDescriptor> of(NodePlan plan) {
        List<Member> members =
                NodeList.with(NodeRole.STORAGE, plan.initialNodes()).stream()
                        .limit(MEMBERS)
                        .map(initialNode -> new Member(initialNode.node(), Member.Role.STORAGE))
                        .toList();
        return members.stream().anyMatch(member -> member.node().equals(plan.self()))
                ? Optional.of(
                        new ReplicaDescriptor(
                                GroupId.SYSTEM, SystemItems.TABLE, KeyRange.ALL, members))
                : Optional.empty();
    }
}
