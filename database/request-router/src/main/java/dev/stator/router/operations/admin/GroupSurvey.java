package dev.stator.router.operations.admin;

import dev.stator.model.admin.GroupCall.Group;
import dev.stator.model.admin.GroupCall.Replica;
import dev.stator.model.admin.GroupCall.ReplicaState;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.GroupReport;
import dev.stator.protocol.admin.MemberReport;
import dev.stator.protocol.partitions.ReplicaReport;
import dev.stator.replication.Ballot;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The nodes' reports on their replicas of some groups, from one poll. They override the control
 * plane's view, which may be minutes old. That view is used only for nodes that cannot be asked.
 */
final class GroupSurvey {
    /** By name. None of these maps is iterated. */
    private final Map<String, NodeAnswer> nodes = new HashMap<>();

    private final Map<NodeId, String> names = new HashMap<>();
    private final Map<ReplicaKey, ReplicaReport> replicas = new HashMap<>();
    private final Map<Long, Leader> leaders = new HashMap<>();

    private record ReplicaKey(long group, String node) {}

    private record Leader(String node, Ballot ballot, ReplicaReport.Leading leading) {}

    GroupSurvey(List<NodeAnswer> answers) {
        for (NodeAnswer answer : answers) {
            String name = answer.node().name();
            nodes.put(name, answer);
            names.put(answer.node().node(), name);
            if (answer.response().orElse(null) instanceof AdminResponse.Replicas(var reports)) {
                reports.forEach(report -> add(name, report));
            }
        }
    }

    private void add(String node, ReplicaReport report) {
        long group = report.group().value();
        replicas.put(new ReplicaKey(group, node), report);
        // Two nodes claim a group where its leader changed between their answers.
        report.leading()
                .ifPresent(leading ->
                        leaders.merge(
                                group,
                                new Leader(node, report.leaderBallot(), leading),
                                (one, other) ->
                                        one.ballot().isAbove(other.ballot()) ? one : other));
    }

    /**
     * Returns the name of the group's leader, or an empty one.
     *
     * @param reported the leader that the control plane knows
     */
    String leader(long group, String reported) {
        Leader leader = leaders.get(group);
        if (leader != null) {
            return leader.node();
        }
        return nodes.containsKey(reported) && cannotBeAsked(reported) ? reported : "";
    }

    private boolean cannotBeAsked(String node) {
        NodeAnswer answer = nodes.get(node);
        return answer == null
                || answer.response()
                        .filter(response -> !(response instanceof AdminResponse.Replicas))
                        .isPresent();
    }

    /**
     * Returns the state of a group and its members.
     *
     * @param earlier a member is caught up if it has all that was committed at that survey, which
     *     may be this one
     */
    Group evaluate(GroupReport reported, GroupSurvey earlier) {
        long group = reported.group();
        Leader leader = leaders.get(group);
        if (leader == null) {
            return withoutLeaderReport(reported);
        }
        long goalLsn = earlier.leaders.getOrDefault(group, leader).leading().committedLsn();
        List<Replica> members = new ArrayList<>();
        for (ReplicaReport.MemberLag lag : leader.leading().members()) {
            NodeId id = lag.member().node();
            String node = Objects.requireNonNullElseGet(names.get(id), id::toString);
            ReplicaState state = ownState(group, node, lag.member().role());
            ReplicaReport own = replicas.get(new ReplicaKey(group, node));
            boolean keepsUp =
                    leader.leading().lastLsn() - lag.missingEntries() >= goalLsn
                            && (own == null || own.leaderBallot().equals(leader.ballot()));
            if (!keepsUp
                    && (state == ReplicaState.OK
                            || state == ReplicaState.LACKS_RECORDS
                            || state == ReplicaState.UNKNOWN)) {
                state = ReplicaState.BEHIND;
            }
            long missing =
                    state == ReplicaState.MISSING
                            ? leader.leading().lastLsn()
                            : lag.missingEntries();
            members.add(replica(node, lag.member().role(), missing, state));
        }
        return new Group(Long.toUnsignedString(group), reported.table(), leader.node(), members);
    }

    /**
     * Evaluates a group that has no leader, or whose leader cannot be asked. The control plane's
     * lag does not affect a member's state, because it includes writes that were in flight.
     */
    private Group withoutLeaderReport(GroupReport reported) {
        String leader = leader(reported.group(), reported.leader());
        List<Replica> members = new ArrayList<>();
        for (MemberReport member : reported.members()) {
            ReplicaState state = ownState(reported.group(), member.node(), member.role());
            if (!leader.isEmpty() && (state == ReplicaState.OK || state == ReplicaState.UNKNOWN)) {
                ReplicaReport own = replicas.get(new ReplicaKey(reported.group(), member.node()));
                boolean hasNoLeader = own != null && own.leaderBallot().equals(Ballot.NONE);
                state = hasNoLeader ? ReplicaState.BEHIND : ReplicaState.UNKNOWN;
            }
            members.add(replica(member.node(), member.role(), member.missingEntries(), state));
        }
        return new Group(
                Long.toUnsignedString(reported.group()), reported.table(), leader, members);
    }

    /** Returns what follows from the member's own answer. */
    private ReplicaState ownState(long group, String node, Member.Role role) {
        NodeAnswer answer = nodes.get(node);
        if (answer == null || cannotBeAsked(node)) {
            return ReplicaState.UNKNOWN;
        }
        ReplicaReport report = replicas.get(new ReplicaKey(group, node));
        if (report == null) {
            return answer.response().isEmpty() ? ReplicaState.AWAY : ReplicaState.MISSING;
        }
        return switch (report.content()) {
            case INTACT -> ReplicaState.OK;
            case INCOMPLETE -> role == Member.Role.LOG ? ReplicaState.OK : ReplicaState.INCOMPLETE;
            case LACKS_RECORDS -> ReplicaState.LACKS_RECORDS;
            case DAMAGED -> ReplicaState.DAMAGED;
            case STOPPED -> ReplicaState.STOPPED;
        };
    }

    /**
     * Shows a lag of at least one entry for a failed member. In an idle group, its last
     * acknowledgement would otherwise show no lag.
     */
    private static Replica replica(
            String node, Member.Role role, long missing, ReplicaState state) {
        long atLeast =
                switch (state) {
                    case OK, LACKS_RECORDS, DAMAGED, UNKNOWN -> 0;
                    case BEHIND, INCOMPLETE, MISSING, STOPPED, AWAY -> 1;
                };
        return new Replica(node, role.name(), Math.max(missing, atLeast), Optional.of(state));
    }
}
