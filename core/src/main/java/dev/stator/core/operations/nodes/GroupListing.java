package dev.stator.core.operations.nodes;

import dev.stator.core.operations.api.GroupsResponse;
import dev.stator.core.operations.api.GroupsResponse.Group;
import dev.stator.core.operations.api.GroupsResponse.State;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.AdminMessage.GroupReport;
import dev.stator.model.table.CanaryAccount;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One page of ListGroups. The control plane says which groups there are, and the nodes how they
 * are. A sound group looks flawed while a write or a change of its leader is on its way, so such
 * groups are asked for a second time.
 */
final class GroupListing {
    /** Longer than a planned change of leader, and than a write takes to reach the last member. */
    static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final OperationContext context;
    private final AdminResponse.Groups page;
    private final SequencedMap<Long, Group> judged = new LinkedHashMap<>();

    GroupListing(OperationContext context, AdminResponse.Groups page) {
        this.context = context;
        this.page = page;
    }

    void start() {
        survey(
                page.groups(),
                first -> {
                    List<GroupReport> unsettled = new ArrayList<>();
                    for (GroupReport reported : page.groups()) {
                        Group group = first.judge(reported, first);
                        judged.put(group.group(), group);
                        if (isUnsettled(group)) {
                            unsettled.add(reported);
                        }
                    }
                    if (unsettled.isEmpty()) {
                        answer();
                    } else {
                        context.after(SETTLE_NANOS, () -> surveyAgain(unsettled, first));
                    }
                });
    }

    private static boolean isUnsettled(Group group) {
        return group.leader().isEmpty()
                || group.members().stream()
                        .anyMatch(member ->
                                member.state() == State.BEHIND || member.state() == State.MISSING);
    }

    private void surveyAgain(List<GroupReport> groups, GroupSurvey first) {
        survey(
                groups,
                second -> {
                    groups.forEach(reported ->
                            judged.put(reported.group(), second.judge(reported, first)));
                    answer();
                });
    }

    private void survey(List<GroupReport> groups, Consumer<GroupSurvey> then) {
        context.askEachNode(
                new AdminRequest.DescribeReplicas(
                        groups.stream().map(group -> new GroupId(group.group())).toList()),
                answers -> then.accept(new GroupSurvey(answers)));
    }

    /** The canaries' groups concern an operator only while a further stop could harm them. */
    private static boolean isListed(Group group) {
        return !group.table().equals(CanaryAccount.TABLE_IN_LISTS)
                || group.leader().isEmpty()
                || group.members().stream()
                        .anyMatch(member ->
                                member.state() != State.OK || member.role() != Member.Role.STORAGE);
    }

    private void answer() {
        context.answer(
                new GroupsResponse(
                        judged.values().stream().filter(GroupListing::isListed).toList(),
                        page.more()
                                ? OptionalLong.of(page.groups().getLast().group())
                                : OptionalLong.empty()));
    }
}
