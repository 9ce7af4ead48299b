package dev.stator.server.monitoring;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.GroupReport;
import dev.stator.protocol.admin.MemberReport;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the replicas that the nodes of this process should have. A node that was down or has lost
 * its disk cannot know them, and a group without a leader does not ask it to create its replica. So
 * this class asks the control plane for the groups until each replica has arrived. One thread
 * updates it; any thread reads it.
 */
final class ExpectedReplicas {
    static final int PAGE_GROUPS = 1_000;

    /**
     * The missing replicas by node name, or null before the control plane has listed its groups.
     */
    private volatile @Nullable Map<String, Set<GroupId>> expected;

    private boolean isComplete;

    /** No replica was missing up to this group, so the next update begins after it. */
    private long completeUpTo;

    /**
     * Returns how many replicas a node lacks, or empty if that is unknown.
     *
     * @param hosted the groups of which the node has a replica
     */
    OptionalLong missing(String node, Set<GroupId> hosted) {
        Map<String, Set<GroupId>> known = expected;
        return known == null
                ? OptionalLong.empty()
                : OptionalLong.of(
                        known.getOrDefault(node, Set.of()).stream()
                                .filter(group -> !hosted.contains(group))
                                .count());
    }

    /**
     * Returns whether all replicas were present at the last update. Leaders create later ones at
     * once.
     */
    boolean isComplete() {
        return isComplete;
    }

    /** Requests another update: this process was cut off, and groups may have been created. */
    void invalidate() {
        isComplete = false;
        completeUpTo = 0;
    }

    /**
     * Lists the groups again. The counts stay if the control plane does not answer.
     *
     * @param hosted the groups of each node of this process, by its name
     * @param level the feature level that is in force
     */
    void update(
            Map<String, Set<GroupId>> hosted,
            int level,
            Function<AdminRequest, AdminResponse> controlPlane) {
        Map<String, Set<GroupId>> lacking = new HashMap<>();
        long after = completeUpTo;
        boolean more = true;
        while (more) {
            // Several nodes in one process are the whole cluster.
            AdminRequest request =
                    hosted.size() == 1 && level >= FeatureLevel.GROUPS_OF_NODE
                            ? new AdminRequest.ListGroupsOf(
                                    hosted.keySet().iterator().next(), after, PAGE_GROUPS)
                            : new AdminRequest.ListGroups(after, PAGE_GROUPS);
            if (!(controlPlane.apply(request) instanceof AdminResponse.Groups page)) {
                return;
            }
            for (GroupReport report : page.groups()) {
                GroupId group = new GroupId(report.group());
                for (MemberReport member : report.members()) {
                    Set<GroupId> own = hosted.get(member.node());
                    if (own != null && !own.contains(group)) {
                        lacking.computeIfAbsent(member.node(), _ -> new HashSet<>()).add(group);
                    }
                }
                after = report.group();
                completeUpTo = lacking.isEmpty() ? after : completeUpTo;
            }
            more = page.more();
        }
        expected = lacking;
        isComplete = lacking.isEmpty();
    }
}
