package dev.stator.router.operations.admin;

import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.GroupCall.Group;
import dev.stator.model.admin.GroupCall.ReplicaState;
import dev.stator.model.table.CanaryAccount;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.GroupReport;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Builds one page of ListGroups. The control plane lists the groups, and the nodes report their
 * state. A healthy group can look degraded during a write or a leader change, so such groups are
 * queried a second time.
 */
final class GroupListing {
    /** Longer than a planned change of leader, and than a write takes to reach the last member. */
    static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final int SETTLE_ROUND_TRIPS = 3;
    private static final int PAGE_GROUPS = 1_000;

    private final GroupCall.ListGroups call;
    private final OperationContext context;
    private final AdminResponse.Groups page;
    private final SequencedMap<Long, Group> results = new LinkedHashMap<>();

    private GroupListing(
            GroupCall.ListGroups call, OperationContext context, AdminResponse.Groups page) {
        this.call = call;
        this.context = context;
        this.page = page;
    }

    static void list(GroupCall.ListGroups call, OperationContext context) {
        page(call.startAfter(), context, page -> new GroupListing(call, context, page).start());
    }

    /** Asks the control plane for a page of groups. */
    static void page(
            Optional<String> startAfter,
            OperationContext context,
            Consumer<AdminResponse.Groups> then) {
        ControlPlane.forward(
                context,
                new AdminRequest.ListGroups(CallMembers.after(startAfter), PAGE_GROUPS),
                AdminResponse.Groups.class,
                then);
    }

    static Optional<String> lastGroup(AdminResponse.Groups page) {
        return page.more()
                ? Optional.of(Long.toUnsignedString(page.groups().getLast().group()))
                : Optional.empty();
    }

    private void start() {
        survey(
                page.groups(),
                first -> {
                    List<GroupReport> unsettled = new ArrayList<>();
                    for (GroupReport reported : page.groups()) {
                        Group group = first.evaluate(reported, first);
                        results.put(reported.group(), group);
                        if (isUnsettled(group)) {
                            unsettled.add(reported);
                        }
                    }
                    if (unsettled.isEmpty()) {
                        answer();
                    } else {
                        context.after(
                                SETTLE_NANOS + SETTLE_ROUND_TRIPS * context.roundTripNanos(),
                                () -> surveyAgain(unsettled, first));
                    }
                });
    }

    private static boolean isUnsettled(Group group) {
        return group.leader().isEmpty()
                || group.members().stream()
                        .anyMatch(member ->
                                member.is(ReplicaState.BEHIND)
                                        || member.is(ReplicaState.LACKS_RECORDS)
                                        || member.is(ReplicaState.MISSING));
    }

    private void surveyAgain(List<GroupReport> groups, GroupSurvey first) {
        survey(
                groups,
                second -> {
                    groups.forEach(reported ->
                            results.put(reported.group(), second.evaluate(reported, first)));
                    answer();
                });
    }

    private void survey(List<GroupReport> groups, Consumer<GroupSurvey> then) {
        context.askEachNode(
                new AdminRequest.DescribeReplicas(
                        groups.stream().map(group -> new GroupId(group.group())).toList()),
                answers -> then.accept(new GroupSurvey(answers)));
    }

    /** Hides the canaries' groups, unless stopping another node could harm them. */
    private static boolean isListed(Group group) {
        return !group.table().equals(CanaryAccount.TABLE_IN_LISTS)
                || group.leader().isEmpty()
                || group.members().stream()
                        .anyMatch(member ->
                                !member.is(ReplicaState.OK)
                                        || !member.role().equals(Member.Role.STORAGE.name()));
    }

    private void answer() {
        List<Group> groups = results.values().stream().filter(GroupListing::isListed).toList();
        context.answer(new OperatorResponse<>(call, new GroupCall.Groups(groups, lastGroup(page))));
    }
}
