package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.reports.GroupSet;
import dev.stator.controlplane.autoadmin.reports.ReplicaIndex;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ListGroups;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.GroupReport;
import dev.stator.protocol.admin.MemberReport;
import dev.stator.protocol.messages.MetadataMessage.GroupProgress;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the groups that the cluster is to have, with their leaders and members as they were last
 * reported. Reports may be minutes old: the router asks the nodes what is true at present.
 */
final class GroupReader {
    static final int LIMIT_MAX = 1_000;

    private final AdminContext context;

    GroupReader(AdminContext context) {
        this.context = context;
    }

    AdminResponse list(ListGroups request) {
        return list(new GroupId(request.after()), request.limit(), context.replicas().all());
    }

    AdminResponse list(AdminRequest.ListGroupsOf request) {
        return list(
                new GroupId(request.after()),
                request.limit(),
                context.records()
                        .nodes()
                        .named(request.nodeName())
                        .map(node -> context.replicas().on(node.node()))
                        .orElse(new GroupSet()));
    }

    /** Lists the system group, and those of the given groups that are not being deleted. */
    private AdminResponse list(GroupId after, int wanted, GroupSet among) {
        List<GroupReport> page = new ArrayList<>();

        int limit = Math.clamp(wanted, 1, LIMIT_MAX);
        if (GroupId.SYSTEM.compareTo(after) > 0) {
            page.add(report(GroupId.SYSTEM, "", List.of()));
        }
        for (GroupId id = among.higher(after); id != null; id = among.higher(id)) {
            ReplicaIndex.Group group = context.replicas().find(id).orElseThrow();
            TableDescriptor table = context.tables().find(group.table()).orElseThrow().table();
            if (isDeleting(table, group.partition())) {
                continue;
            }
            if (page.size() == limit) {
                return new AdminResponse.Groups(page, true);
            }
            page.add(
                    report(
                            id,
                            CanaryAccount.owns(table) ? CanaryAccount.TABLE_IN_LISTS : table.name(),
                            group.members()));
        }
        return new AdminResponse.Groups(page, false);
    }

    private static boolean isDeleting(TableDescriptor table, PartitionDescriptor partition) {
        return table.status() == TableStatus.DELETING
                || table.schema().globalIndexes().stream()
                        .anyMatch(index ->
                                index.state().status() == IndexStatus.DELETING
                                        && index.placement().partitions().contains(partition));
    }

    /**
     * @param members used if no leader has reported
     */
    private GroupReport report(GroupId group, String table, List<Member> members) {
        Optional<GroupRoute> route = context.routes().find(group);
        Map<NodeId, Long> missing =
                context.progress()
                        .find(group)
                        .<Map<NodeId, Long>>map(GroupProgress::missingEntries)
                        .orElse(Map.of());
        return new GroupReport(
                group.value(),
                table,
                route.map(known -> context.name(known.leader())).orElse(""),
                route.map(GroupRoute::members).orElse(members).stream()
                        .map(member ->
                                new MemberReport(
                                        context.name(member.node()),
                                        member.role(),
                                        missing.getOrDefault(member.node(), 0L)))
                        .toList());
    }
}
