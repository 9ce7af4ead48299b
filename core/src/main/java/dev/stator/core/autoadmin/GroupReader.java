package dev.stator.core.autoadmin;

import dev.stator.core.metadata.Members;
import dev.stator.core.wire.AdminMessage.AdminRequest.ListGroups;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.AdminMessage.GroupReport;
import dev.stator.core.wire.AdminMessage.MemberReport;
import dev.stator.core.wire.MetadataMessage.GroupProgress;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Tells operators of groups and their members. */
final class GroupReader {
    static final int LIMIT_MAX = 1_000;

    private final Tenure tenure;

    GroupReader(Tenure tenure) {
        this.tenure = tenure;
    }

    AdminResponse list(ListGroups request) {
        TreeMap<GroupId, GroupReport> groups = new TreeMap<>();
        GroupId after = new GroupId(request.after());
        int limit = Math.clamp(request.limit(), 1, LIMIT_MAX);
        if (GroupId.SYSTEM.compareTo(after) > 0) {
            groups.put(GroupId.SYSTEM, report(GroupId.SYSTEM, "", List.of()));
        }
        for (TableRecord record : tenure.records().all()) {
            for (PartitionDescriptor partition : record.table().allPartitions()) {
                GroupId group = new GroupId(partition.groupId());
                if (group.compareTo(after) > 0) {
                    groups.put(group, report(group, record.table().name(), Members.of(partition)));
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

    /**
     * @param members as the table's record has them, where no leader has reported
     */
    private GroupReport report(GroupId group, String table, List<Member> members) {
        Optional<GroupRoute> route = tenure.routes().find(group);
        Map<NodeId, Long> missing =
                tenure.progress()
                        .find(group)
                        .<Map<NodeId, Long>>map(GroupProgress::missingEntries)
                        .orElse(Map.of());
        return new GroupReport(
                group.value(),
                table,
                route.map(known -> tenure.name(known.leader())).orElse(""),
                route.map(GroupRoute::members).orElse(members).stream()
                        .map(member ->
                                new MemberReport(
                                        tenure.name(member.node()),
                                        member.role(),
                                        missing.getOrDefault(member.node(), 0L)))
                        .toList());
    }
}
