package dev.stator.controlplane.autoadmin.context;

import dev.stator.controlplane.autoadmin.records.ChangeQueue;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.EventList;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.ControlCall.ListedEvent;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Records the events of nodes and groups for operators. What happens to many groups for one reason
 * within a few seconds becomes one event.
 */
public final class EventLog {

    /** How many groups an event names; it only counts the others. */
    private static final int NAMED_GROUPS_MAX = 10;

    /** The text of an event that a node has sent is truncated at this length. */
    private static final int TEXT_LENGTH_MAX = 1_000;

    /** How many events wait in memory while the feature level does not allow storing them. */
    private static final int WAITING_MAX = 1_000;

    private final AdminContext context;
    private final List<ListedEvent> unwritten = new ArrayList<>();
    private final GroupEventBatcher<String> batcher = new GroupEventBatcher<>();
    private boolean writing;

    EventLog(AdminContext context) {
        this.context = context;
    }

    public void log(String text) {
        log(text, context.nowNanos());
    }

    /** Returns the stored events. */
    public AdminResponse list() {
        return new AdminResponse.Answered(
                new ControlCall.Events(context.records().events().events()));
    }

    /** Logs an event that a node has sent, and returns the answer for that node. */
    public AdminResponse logFromNode(String text) {
        log(text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + "..." : text);
        return new AdminResponse.Answered(new ControlCall.Events(List.of(unwritten.getLast())));
    }

    private void log(String text, long sinceNanos) {
        long agoMillis = TimeUnit.NANOSECONDS.toMillis(context.nowNanos() - sinceNanos);
        unwritten.add(new ListedEvent(context.wallMillis() - agoMillis, text));
        context.host().logEvent(text);
    }

    /** Adds a group to the event that is being collected for this reason. */
    public void logGroup(GroupId group, String reason) {
        batcher.add(reason, group, context.nowNanos());
    }

    /** Logs one event for these groups, dated when it affected the first of them. */
    void log(Set<GroupId> groups, String reason, long sinceNanos) {
        String named =
                groups.stream()
                        .limit(NAMED_GROUPS_MAX)
                        .map(group -> Long.toUnsignedString(group.value()))
                        .collect(Collectors.joining(", "));
        log(
                groups.size() == 1
                        ? "1 partition: %s (partition %s)".formatted(reason, named)
                        : "%d partitions: %s (partitions %s%s)"
                                .formatted(
                                        groups.size(),
                                        reason,
                                        named,
                                        groups.size() > NAMED_GROUPS_MAX ? ", ..." : ""),
                sinceNanos);
    }

    /**
     * @param mayEnd whether another auto-admin is about to lead; collected events are then written
     *     at once
     */
    public void tick(boolean mayEnd) {
        (mayEnd ? batcher.takeAll() : batcher.takeDue(context.nowNanos()))
                .forEach(due -> log(due.groups(), due.cause(), due.sinceNanos()));
        if (context.records().level() < FeatureLevel.NODES_JOIN) {
            // The server log has every event, also those that are dropped here.
            unwritten.subList(0, Math.max(0, unwritten.size() - WAITING_MAX)).clear();
        } else if (!unwritten.isEmpty() && !writing && context.changeQueue().queued() == 0) {
            writing = true;
            context.changeQueue().submit(new WriteEventsTask());
        }
    }

    private final class WriteEventsTask implements ChangeQueue.Task {
        @Override
        public void start() {
            List<ListedEvent> written = List.copyOf(unwritten);
            EventList before = context.records().events();
            EventList after = before.adding(written, context.wallMillis());
            context.records()
                    .replace(
                            before,
                            after,
                            commit -> {
                                if (commit == Commit.CONFLICT) {
                                    context.reload(commit, this::start);
                                    return;
                                }
                                unwritten.subList(0, written.size()).clear();
                                writing = false;
                                context.changeQueue().finished();
                            });
        }
    }
}
