package dev.stator.core.autoadmin.nodes;

import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.core.autoadmin.reports.Headroom;
import dev.stator.core.metadata.Members;
import dev.stator.core.wire.AdminMessage.NodeReport;
import dev.stator.core.wire.AdminResponse;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How many replicas each node has, and how many groups it leads, at one moment. */
final class Occupancy {
    private final AdminContext context;
    private final Map<NodeId, Integer> replicas = new HashMap<>();
    private final Map<NodeId, Integer> leads = new HashMap<>();

    /**
     * Whether the system group's members are known. Only its leader reports them; no record does.
     */
    private boolean knowsSystem;

    Occupancy(AdminContext context) {
        this.context = context;
        knowsSystem = count(GroupId.SYSTEM);
        for (TableRecord record : context.tables().all()) {
            for (PartitionDescriptor partition : record.table().allPartitions()) {
                if (!count(new GroupId(partition.groupId()))) {
                    count(Members.of(partition));
                }
            }
        }
    }

    private boolean count(GroupId group) {
        Optional<GroupRoute> route = context.routes().find(group);
        route.ifPresent(known -> {
            leads.merge(known.leader(), 1, Integer::sum);
            count(known.members());
        });
        return route.isPresent();
    }

    private void count(List<Member> members) {
        for (Member member : members) {
            replicas.merge(member.node(), 1, Integer::sum);
        }
    }

    int replicasOn(NodeId node) {
        return replicas.getOrDefault(node, 0);
    }

    /** Returns whether the node certainly has no replica. */
    boolean isVacant(NodeId node) {
        return knowsSystem && replicasOn(node) == 0;
    }

    AdminResponse describe() {
        Headroom headroom = context.usage().headroom();
        return new AdminResponse.Nodes(
                context.records().nodes().nodes().stream()
                        .map(node -> describe(node, headroom))
                        .toList());
    }

    private NodeReport describe(ClusterNode node, Headroom headroom) {
        return new NodeReport(
                node,
                context.failures().isAway(node.node()),
                replicasOn(node.node()),
                leads.getOrDefault(node.node(), 0),
                headroom.of(node.node()));
    }
}
