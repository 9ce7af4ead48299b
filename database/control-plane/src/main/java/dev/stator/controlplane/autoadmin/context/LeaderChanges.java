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
    private final GatheredGroups<Change> changes = new GatheredGroups<>();

    /** What the new leader's report shows about the cause. */
    private enum Sign {
        LEFT_THE_GROUP,
        FIRST_MEMBER_LEADS,
        NONE
    }

    private record Change(NodeId from, NodeId to, Sign sign) {}

    public void note(GroupRoute before, GroupRoute after, long nowNanos) {
        if (!before.leader().equals(after.leader())) {
            Change change =
                    new Change(before.leader(), after.leader(), sign(before.leader(), after));
            changes.add(change, after.group(), nowNanos);
        }
    }

    private static Sign sign(NodeId from, GroupRoute after) {
        List<NodeId> members = after.members().stream().map(Member::node).toList();
        if (!members.contains(from)) {
            return Sign.LEFT_THE_GROUP;
        }
        return members.indexOf(after.leader()) == 0 ? Sign.FIRST_MEMBER_LEADS : Sign.NONE;
    }

    /** Writes the changes whose period of collection is over into the journal. */
    public void tell(AdminContext context) {
        for (GatheredGroups.Gathered<Change> due : changes.takeDue(context.nowNanos())) {
            Change change = due.cause();
            String text =
                    "node '%s' leads in place of node '%s', %s"
                            .formatted(
                                    context.name(change.to()),
                                    context.name(change.from()),
                                    reason(change, context));
            context.journal().note(due.groups(), text, due.sinceNanos());
        }
    }

    /** Discards the changes that are due, because the leading auto-admin reports them. */
    public void forget(long nowNanos) {
        changes.takeDue(nowNanos);
    }

    private static String reason(Change change, AdminContext context) {
        if (context.failures().isAway(change.from())) {
            return "which is down";
        }
        return switch (change.sign()) {
            case LEFT_THE_GROUP -> "whose replica has moved";
            case FIRST_MEMBER_LEADS -> "as the preferred leader";
            case NONE -> "which has stepped down";
        };
    }
}
