package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.Member;
import dev.stator.replication.Member.Role;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides, one change at a time, which node replaces a member that is down or drained. Copying a
 * partition is slow, so a member that is down first loses only its vote, to a log replica. The
 * member's role changes like this:
 *
 * <pre>
 * STORAGE, down for a while  becomes ABSENT, and a log replica gets its vote (failover)
 * STORAGE, drained           is replaced by a storage replica on another node
 * ABSENT, back and not slow  becomes STORAGE, and the log replica is removed
 * ABSENT, dead               is removed; the log replica or another node gets the items.
 *                            This happens early if only one member has the items
 * </pre>
 *
 * <p>A successor lies in a zone without another member. The criteria, the most important first: it
 * has free space, it is not in the rack of the node that is down, it is not busy, and it has the
 * fewest replicas. Without a candidate nothing changes. Log replicas go to nodes with only the role
 * log, if there are any; those nodes never get items.
 *
 * <p>A leader may take the vote from a member before its log replica has one. If that change is not
 * completed, the group first gets a third voter.
 */
final class SuccessorSelector {
    private final NodeStates nodes;
    private final boolean allowsLogReplicas;
    private final ReplicaCounts replicaCounts;
    private final FreeCapacity freeCapacity;

    /** The map is never iterated. */
    private final Map<NodeId, ClusterNode> byId = new HashMap<>();

    /** The nodes that may get replicas. */
    private final List<ClusterNode> candidates;

    /** The state of the nodes. */
    interface NodeStates {
        List<ClusterNode> all();

        /**
         * Returns whether the node's replicas must move for good: it is drained, or down or slow
         * for long.
         */
        boolean isDeadOrDrained(NodeId node);

        /** Returns whether the node does not answer, however briefly. */
        boolean isDown(NodeId node);

        /**
         * Returns whether the node has been down or slow long enough for log replicas to take over
         * its votes. It may still return.
         */
        boolean needsFailover(NodeId node);

        /**
         * Returns whether the node may get replicas: it is not down, dead or drained, and needs no
         * failover.
         */
        boolean mayHost(NodeId node);

        /** Returns why the node's replicas must move, as operators see it. */
        default String replacementReason(NodeId node) {
            return "it is gone";
        }

        /** Returns whether the node is slow, so that it gets replicas only if no other can. */
        default boolean isSlow(NodeId node) {
            return false;
        }

        /** Returns the word for why a node needs a failover. */
        default String failure(NodeId node) {
            return "down";
        }

        default String name(NodeId node) {
            return node.toString();
        }
    }

    /**
     * A change of a group's members.
     *
     * @param reason the cause, as operators see it
     */
    record MemberChange(List<Member> members, String reason) {}

    /**
     * @param allowsLogReplicas whether the feature level allows log replicas
     */
    SuccessorSelector(
            NodeStates nodes,
            boolean allowsLogReplicas,
            ReplicaCounts replicaCounts,
            FreeCapacity freeCapacity) {
        this.nodes = nodes;
        this.allowsLogReplicas = allowsLogReplicas;
        this.replicaCounts = replicaCounts;
        this.freeCapacity = freeCapacity;
        nodes.all().forEach(node -> byId.put(node.node(), node));
        candidates = nodes.all().stream().filter(node -> nodes.mayHost(node.node())).toList();
    }

    /**
     * Returns the next change of a group's members; empty if it needs none, or there is no
     * successor.
     */
    Optional<MemberChange> next(List<Member> current) {
        return restoreThirdVoter(current)
                .or(() -> addLogReplica(current))
                .or(() -> endFailover(current))
                .or(() -> replaceMember(current))
                .or(() -> isStoredOnce(current) ? promoteLogReplica(current) : Optional.empty());
    }

    private static boolean lacksVoter(List<Member> current) {
        return current.stream().filter(Member::votes).count() < Placement.REPLICAS;
    }

    /** Gives a missing vote to an ABSENT member that has returned, or else to another node. */
    private Optional<MemberChange> restoreThirdVoter(List<Member> current) {
        if (!allowsLogReplicas || !lacksVoter(current)) {
            return Optional.empty();
        }
        List<Member> wanted = new ArrayList<>(current);
        Optional<Member> unreplaced =
                absentMembers(current).stream()
                        .filter(down ->
                                logReplicaFor(down, current)
                                        .filter(member -> zone(member).equals(zone(down)))
                                        .isEmpty())
                        .findFirst();
        if (unreplaced.isPresent() && nodes.mayHost(unreplaced.get().node())) {
            NodeId back = unreplaced.get().node();
            wanted.set(wanted.indexOf(unreplaced.get()), new Member(back, Role.STORAGE));
            return Optional.of(
                    new MemberChange(wanted, "node '%s' is back".formatted(nodes.name(back))));
        }
        Role role = unreplaced.isPresent() ? Role.LOG : Role.STORAGE;
        List<Member> voters = current.stream().filter(Member::votes).toList();
        return fittest(voters, role, current, unreplaced)
                .map(node -> {
                    wanted.add(voters.size(), new Member(node, role));
                    return new MemberChange(wanted, "a third member gets a vote");
                });
    }

    /** Restores an ABSENT member that has returned, or removes one that is dead or drained. */
    private Optional<MemberChange> endFailover(List<Member> current) {
        for (Member down : absentMembers(current)) {
            boolean isBack = nodes.mayHost(down.node()) && !isBetterAbsent(down, current);
            if (isBack || nodes.isDeadOrDrained(down.node())) {
                Optional<Member> logReplica = logReplicaFor(down, current);
                Optional<NodeId> next =
                        isBack
                                ? Optional.of(down.node())
                                : logReplica.flatMap(member -> storageNodeFor(member, current));
                if (logReplica.isEmpty() ? !lacksVoter(current) : next.isPresent()) {
                    String name = nodes.name(down.node());
                    return Optional.of(
                            new MemberChange(
                                    without(down, logReplica, next, current),
                                    isBack
                                            ? "node '%s' is back, and the log replica goes"
                                                    .formatted(name)
                                            : "a storage replica takes the place of the log replica for node '%s': %s"
                                                    .formatted(
                                                            name,
                                                            nodes.replacementReason(down.node()))));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * A slow member stays without a vote only while all voters are well, and two have the items.
     */
    private boolean isBetterAbsent(Member absent, List<Member> current) {
        return nodes.isSlow(absent.node())
                && healthyStorageMembers(current) == Placement.REPLICAS - 1
                && logReplicaFor(absent, current)
                        .filter(log -> nodes.mayHost(log.node()) && !nodes.isSlow(log.node()))
                        .isPresent();
    }

    /**
     * Adds a log replica. This precedes every step that copies items: a log replica votes within
     * seconds, and a node that has lost its disk is not rebuilt while a voter is unresponsive. The
     * last storage member gets none, since no member could lead afterwards. One that is only slow
     * gets none while another is ABSENT.
     */
    private Optional<MemberChange> addLogReplica(List<Member> current) {
        return current.stream()
                .filter(this::needsLogReplica)
                .filter(member ->
                        member.role() == Role.LOG
                                || nodes.isDown(member.node())
                                || absentMembers(current).isEmpty())
                .flatMap(member -> replaceMember(current, member, false).stream())
                .filter(change ->
                        change.members().stream().anyMatch(member -> member.role() == Role.STORAGE))
                .findFirst();
    }

    boolean needsLogReplica(Member member) {
        return allowsLogReplicas && member.votes() && nodes.needsFailover(member.node());
    }

    private Optional<MemberChange> replaceMember(List<Member> current) {
        return current.stream()
                .filter(member ->
                        member.votes()
                                && nodes.isDeadOrDrained(member.node())
                                && !needsLogReplica(member))
                .flatMap(member -> replaceMember(current, member, true).stream())
                .findFirst();
    }

    private Optional<MemberChange> replaceMember(
            List<Member> current, Member gone, boolean isDeadOrDrained) {
        Role role = isDeadOrDrained ? gone.role() : Role.LOG;
        Optional<NodeId> successor = successor(gone, role, current);
        if (successor.isEmpty()) {
            return Optional.empty();
        }
        List<Member> wanted = new ArrayList<>(current);
        wanted.set(current.indexOf(gone), new Member(successor.get(), role));
        if (!isDeadOrDrained && gone.role() == Role.STORAGE) {
            wanted.add(new Member(gone.node(), Role.ABSENT));
        }
        String node = nodes.name(gone.node());
        return Optional.of(
                new MemberChange(
                        wanted,
                        isDeadOrDrained
                                ? "the replica on node '%s' moves to another one: %s"
                                        .formatted(node, nodes.replacementReason(gone.node()))
                                : "a log replica stands in for the one on node '%s', which is %s"
                                        .formatted(node, nodes.failure(gone.node()))));
    }

    /**
     * Returns whether only one reachable member has the items, so one more failure would lose them.
     */
    private boolean isStoredOnce(List<Member> current) {
        return healthyStorageMembers(current) == 1;
    }

    private long healthyStorageMembers(List<Member> current) {
        return current.stream()
                .filter(member -> member.role() == Role.STORAGE)
                .filter(member -> !nodes.needsFailover(member.node()))
                .count();
    }

    /** Turns a log replica into a storage replica, although the ABSENT member may still return. */
    private Optional<MemberChange> promoteLogReplica(List<Member> current) {
        for (Member down : absentMembers(current)) {
            Optional<Member> logReplica = logReplicaFor(down, current);
            Optional<NodeId> next =
                    logReplica
                            .flatMap(member -> storageNodeFor(member, current))
                            .filter(nodes::mayHost);
            if (next.isPresent()) {
                return Optional.of(
                        new MemberChange(
                                without(down, logReplica, next, current),
                                "a storage replica takes the place of the log replica for node '%s': only one node has the items"
                                        .formatted(nodes.name(down.node()))));
            }
        }
        return Optional.empty();
    }

    private static List<Member> absentMembers(List<Member> current) {
        return current.stream().filter(member -> member.role() == Role.ABSENT).toList();
    }

    /**
     * Returns the members without the ABSENT one, and with a storage replica for its log replica.
     */
    private static List<Member> without(
            Member down, Optional<Member> logReplica, Optional<NodeId> next, List<Member> current) {
        List<Member> wanted = new ArrayList<>(current);
        wanted.remove(down);
        logReplica.ifPresent(member ->
                wanted.set(wanted.indexOf(member), new Member(next.orElseThrow(), Role.STORAGE)));
        return wanted;
    }

    /**
     * Returns the log replica that votes in place of an ABSENT member: the one in its zone, so that
     * no two members share a zone; otherwise one that is in no ABSENT member's zone.
     */
    private Optional<Member> logReplicaFor(Member down, List<Member> current) {
        List<Member> logReplicas =
                current.stream().filter(member -> member.role() == Role.LOG).toList();
        return logReplicas.stream()
                .filter(member -> zone(member).equals(zone(down)))
                .findFirst()
                .or(() ->
                        logReplicas.stream()
                                .filter(member ->
                                        absentMembers(current).stream()
                                                .noneMatch(
                                                        other -> zone(other).equals(zone(member))))
                                .findFirst());
    }

    private Optional<ClusterNode> find(NodeId node) {
        return Optional.ofNullable(byId.get(node));
    }

    private Optional<String> zone(Member member) {
        return find(member.node()).map(ClusterNode::zone);
    }

    /**
     * Returns the node that gets the items in place of a log replica. That is the log replica's own
     * node, unless it needs a failover, or is dead, drained, without the role storage, or nearly
     * full.
     */
    private Optional<NodeId> storageNodeFor(Member logReplica, List<Member> current) {
        NodeId node = logReplica.node();
        boolean mayStore = find(node).filter(known -> known.has(NodeRole.STORAGE)).isPresent();
        if (nodes.needsFailover(node) || nodes.isDeadOrDrained(node) || !mayStore) {
            return successor(logReplica, Role.STORAGE, current);
        }
        return freeCapacity.hasFreeSpace(node, 0)
                ? Optional.of(node)
                : successor(logReplica, Role.STORAGE, current)
                        .filter(other -> freeCapacity.hasFreeSpace(other, 0))
                        .or(() -> Optional.of(node));
    }

    /**
     * Returns the node that takes a member's place. A log replica may share the zone of an ABSENT
     * member.
     *
     * @param role the role that the successor gets
     */
    private Optional<NodeId> successor(Member gone, Role role, List<Member> current) {
        List<Member> staying =
                current.stream()
                        .filter(member -> !member.equals(gone))
                        .filter(member -> member.votes() || gone.role() == Role.STORAGE)
                        .toList();
        return fittest(staying, role, current, Optional.of(gone));
    }

    /** Returns the fittest node that is not a member and shares no zone with a staying member. */
    private Optional<NodeId> fittest(
            List<Member> staying, Role role, List<Member> current, Optional<Member> gone) {
        List<String> zones = staying.stream().flatMap(member -> zone(member).stream()).toList();
        List<NodeId> members = current.stream().map(Member::node).toList();
        List<ClusterNode> free =
                candidates.stream()
                        .filter(node ->
                                !zones.contains(node.zone()) && !members.contains(node.node()))
                        .toList();
        List<ClusterNode> forLogs =
                role == Role.LOG ? NodeList.with(NodeRole.LOG, free) : List.of();
        Optional<NodeId> successor =
                (forLogs.isEmpty() ? NodeList.with(NodeRole.STORAGE, free) : forLogs)
                        .stream().min(fittestFirst(gone)).map(ClusterNode::node);
        successor.ifPresent(replicaCounts::add);
        return successor;
    }

    private Comparator<ClusterNode> fittestFirst(Optional<Member> gone) {
        Optional<ClusterNode> failed =
                gone.map(Member::node).filter(nodes::isDown).flatMap(this::find);
        return Comparator.<ClusterNode, Boolean>comparing(
                        node -> !freeCapacity.hasFreeSpace(node.node(), 0))
                .thenComparing(node -> nodes.isSlow(node.node()))
                .thenComparing(node -> failed.filter(node::sharesRackWith).isPresent())
                .thenComparing(node -> freeCapacity.pressure(node.node()))
                .thenComparing(replicaCounts.fewestFirst(nodes.all()));
    }
}
