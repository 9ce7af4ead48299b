package dev.stator.core.autoadmin.nodes;

import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.core.metadata.Members;
import dev.stator.core.wire.AdminMessage.GroupReport;
import dev.stator.core.wire.AdminMessage.MemberReport;
import dev.stator.core.wire.AdminRequest.ListGroups;
import dev.stator.core.wire.AdminResponse;
import dev.stator.core.wire.MetadataMessage.GroupProgress;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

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
        TreeMap<GroupId, GroupReport> groups = new TreeMap<>();
        GroupId after = new GroupId(request.after());
        int limit = Math.clamp(request.limit(), 1, LIMIT_MAX);
        if (GroupId.SYSTEM.compareTo(after) > 0) {
            groups.put(GroupId.SYSTEM, report(GroupId.SYSTEM, "", List.of()));
        }
        for (TableRecord record : context.tables().all()) {
            String table =
                    CanaryAccount.owns(record.table())
                            ? CanaryAccount.TABLE_IN_LISTS
                            : record.table().name();
            for (PartitionDescriptor partition : staying(record)) {
                GroupId group = new GroupId(partition.groupId());
                boolean isFull = groups.size() > limit;
                if (group.compareTo(after) > 0
                        && (!isFull || group.compareTo(groups.lastKey()) < 0)) {
                    groups.put(group, report(group, table, Members.of(partition)));
                }
                if (groups.size() > limit + 1) {
                    groups.pollLastEntry();
                }
            }
        }
        boolean more = groups.size() > limit;
        List<GroupReport> page = new ArrayList<>(groups.values());
        return new AdminResponse.Groups(more ? page.subList(0, limit) : page, more);
    }

    /** Returns the partitions of a table and its indexes, without those that are being deleted. */
    private static List<PartitionDescriptor> staying(TableRecord record) {
        if (record.status() == TableStatus.DELETING) {
            return List.of();
        }
        List<PartitionDescriptor> staying = new ArrayList<>(record.table().partitions());
        for (SecondaryIndex.Global index : record.table().schema().globalIndexes()) {
            if (index.state().status() != IndexStatus.DELETING) {
                staying.addAll(index.placement().partitions());
            }
        }
        return staying;
    }

    /**
     * @param members the members in the table's record, used if no leader has reported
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
