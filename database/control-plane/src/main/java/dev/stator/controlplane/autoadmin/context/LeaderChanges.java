package dev.stator.controlplane.autoadmin.context;

import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;

/**
 * The groups whose leader has changed in the last seconds. Every auto-admin collects them, so that
 * the next one to lead can report the changes that came with its predecessor's failure.
 */
public final class LeaderChanges {
    private final GroupEventBatcher<LeaderChange> changes = new GroupEventBatcher<>();

    /** What the new leader's report shows about the cause. */
    private enum Cause {
        LEFT_THE_GROUP,
        PREFERRED_LEADER_LEADS,
        NONE
    }

    private record LeaderChange(NodeId from, NodeId to, Cause cause) {}

    public void note(GroupRoute before, GroupRoute after, long nowNanos) {
        if (!before.leader().equals(after.leader())) {
            LeaderChange change =
                    new LeaderChange(
                            before.leader(), after.leader(), cause(before.leader(), after));
            changes.add(change, after.group(), nowNanos);
        }
    }

    private static Cause cause(NodeId from, GroupRoute after) {
        List<NodeId> members = after.members().stream().map(Member::node).toList();
        if (!members.contains(from)) {
            return Cause.LEFT_THE_GROUP;
        }
        return members.indexOf(after.leader()) == 0 ? Cause.PREFERRED_LEADER_LEADS : Cause.NONE;
    }

    /** Writes the changes whose period of collection is over into the event log. */
    public void log(AdminContext context) {
        for (GroupEventBatcher.Batch<LeaderChange> due : changes.takeDue(context.nowNanos())) {
            LeaderChange change = due.cause();
            String text =
                    "node '%s' leads in place of node '%s', %s"
                            .formatted(
                                    context.name(change.to()),
                                    context.name(change.from()),
                                    reason(change, context));
            context.eventLog().log(due.groups(), text, due.sinceNanos());
        }
    }

    /** Discards the changes that are due, because the leading auto-admin reports them. */
    public void forget(long nowNanos) {
        changes.takeDue(nowNanos);
    }

    private static String reason(LeaderChange change, AdminContext context) {
        if (context.failures().isDown(change.from())) {
            return "which is down";
        }
        return switch (change.cause()) {
            case LEFT_THE_GROUP -> "whose replica has moved";
            case PREFERRED_LEADER_LEADS -> "as the preferred leader";
            case NONE -> "which has stepped down";
        };
    }
}
