package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.reports.Headroom;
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
 * Decides, one step at a time, which node takes the place of a member that is away or drained.
 *
 * <pre>
 * STORAGE ──away for a while──► ABSENT, and a log replica stands in ──back──► STORAGE, and the log replica goes
 *    │                             │ away for long, or only one member has the items
 *    │ drained                     ▼
 *    └──► another node         the log replica, or another node, gets the items
 * </pre>
 *
 * A successor lies in a zone without another member. The criteria, the weightiest first: it has
 * room, it is not in the rack of the node that is away, it is not busy, and it has the fewest
 * replicas. Without a candidate nothing changes. Log replicas go to nodes with only the role log,
 * if there are any; those nodes never get items.
 *
 * <p>A leader may take the vote from a member before its stand-in has one. If that change is not
 * completed, the group first gets a third voter.
 */
final class Succession {
    private final Nodes nodes;
    private final boolean hasStandIns;
    private final Load load;
    private final Headroom headroom;

    /** The map is never iterated. */
    private final Map<NodeId, ClusterNode> byId = new HashMap<>();

    /** The nodes that may get replicas. */
    private final List<ClusterNode> takers;

    /** The state of the nodes. */
    interface Nodes {
        List<ClusterNode> all();

        /**
         * Returns whether the node's replicas must move for good: it is drained, or away for long.
         */
        boolean isGivenUp(NodeId node);

        /** Returns whether the node does not answer, however briefly. */
        boolean isAway(NodeId node);

        /**
         * Returns whether the node has been away long enough to get stand-ins. It may still return.
         */
        boolean isAbsent(NodeId node);

        /** Returns whether the node may get replicas: it is neither away nor given up. */
        boolean mayTake(NodeId node);

        /** Returns why the node is given up, as operators see it. */
        default String reasonOfEnd(NodeId node) {
            return "it is gone";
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
    record Step(List<Member> members, String reason) {}

    /**
     * @param hasStandIns whether the feature level allows log replicas
     */
    Succession(Nodes nodes, boolean hasStandIns, Load load, Headroom headroom) {
        this.nodes = nodes;
        this.hasStandIns = hasStandIns;
        this.load = load;
        this.headroom = headroom;
        nodes.all().forEach(node -> byId.put(node.node(), node));
        takers = nodes.all().stream().filter(node -> nodes.mayTake(node.node())).toList();
    }

    /** Returns the next change of a group's members; empty if it needs none. */
    Optional<Step> next(List<Member> present) {
        return completed(present)
                .or(() -> stoodInFor(present))
                .or(() -> awaitedNoMore(present))
                .or(() -> succeeded(present))
                .or(() -> isStoredOnce(present) ? filled(present) : Optional.empty());
    }

    private static boolean lacksVoter(List<Member> present) {
        return present.stream().filter(Member::votes).count() < Placement.REPLICAS;
    }

    /** Gives a missing vote to an absent member that has returned, or else to another node. */
    private Optional<Step> completed(List<Member> present) {
        if (!hasStandIns || !lacksVoter(present)) {
            return Optional.empty();
        }
        List<Member> wanted = new ArrayList<>(present);
        Optional<Member> unreplaced =
                absent(present).stream()
                        .filter(absent ->
                                standIn(absent, present)
                                        .filter(member -> zone(member).equals(zone(absent)))
                                        .isEmpty())
                        .findFirst();
        if (unreplaced.isPresent() && nodes.mayTake(unreplaced.get().node())) {
            NodeId back = unreplaced.get().node();
            wanted.set(wanted.indexOf(unreplaced.get()), new Member(back, Role.STORAGE));
            return Optional.of(new Step(wanted, "node '%s' is back".formatted(nodes.name(back))));
        }
        Role role = unreplaced.isPresent() ? Role.LOG : Role.STORAGE;
        List<Member> voters = present.stream().filter(Member::votes).toList();
        return fittest(voters, role, present, unreplaced)
                .map(node -> {
                    wanted.add(voters.size(), new Member(node, role));
                    return new Step(wanted, "a third member gets a vote");
                });
    }

    /** Restores an absent member that has returned, or removes one that is given up. */
    private Optional<Step> awaitedNoMore(List<Member> present) {
        for (Member absent : absent(present)) {
            boolean isBack = nodes.mayTake(absent.node());
            if (isBack || nodes.isGivenUp(absent.node())) {
                Optional<Member> standIn = standIn(absent, present);
                Optional<NodeId> next =
                        isBack
                                ? Optional.of(absent.node())
                                : standIn.flatMap(member -> placeOf(member, present));
                if (standIn.isEmpty() ? !lacksVoter(present) : next.isPresent()) {
                    String name = nodes.name(absent.node());
                    return Optional.of(
                            new Step(
                                    without(absent, standIn, next, present),
                                    isBack
                                            ? "node '%s' is back, and the log replica goes"
                                                    .formatted(name)
                                            : "a storage replica takes the place of the log replica for node '%s': %s"
                                                    .formatted(
                                                            name,
                                                            nodes.reasonOfEnd(absent.node()))));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Adds a stand-in. This precedes every step that copies items: a stand-in votes within seconds,
     * and a node that has lost its disk is not refilled while a voter is silent. The last storage
     * member gets none, since nobody could lead afterwards.
     */
    private Optional<Step> stoodInFor(List<Member> present) {
        return present.stream()
                .filter(this::needsStandIn)
                .flatMap(member -> succeeded(present, member, false).stream())
                .filter(step ->
                        step.members().stream().anyMatch(member -> member.role() == Role.STORAGE))
                .findFirst();
    }

    boolean needsStandIn(Member member) {
        return hasStandIns && member.votes() && nodes.isAbsent(member.node());
    }

    private Optional<Step> succeeded(List<Member> present) {
        return present.stream()
                .filter(member ->
                        member.votes() && nodes.isGivenUp(member.node()) && !needsStandIn(member))
                .flatMap(member -> succeeded(present, member, true).stream())
                .findFirst();
    }

    private Optional<Step> succeeded(List<Member> present, Member gone, boolean isGivenUp) {
        Role role = isGivenUp ? gone.role() : Role.LOG;
        Optional<NodeId> successor = successor(gone, role, present);
        if (successor.isEmpty()) {
            return Optional.empty();
        }
        List<Member> wanted = new ArrayList<>(present);
        wanted.set(present.indexOf(gone), new Member(successor.get(), role));
        if (!isGivenUp && gone.role() == Role.STORAGE) {
            wanted.add(new Member(gone.node(), Role.ABSENT));
        }
        String node = nodes.name(gone.node());
        return Optional.of(
                new Step(
                        wanted,
                        isGivenUp
                                ? "the replica on node '%s' moves to another one: %s"
                                        .formatted(node, nodes.reasonOfEnd(gone.node()))
                                : "a log replica stands in for the one on node '%s', which is down"
                                        .formatted(node)));
    }

    /**
     * Returns whether only one reachable member has the items, so one more failure would lose them.
     */
    private boolean isStoredOnce(List<Member> present) {
        return present.stream()
                        .filter(member -> member.role() == Role.STORAGE)
                        .filter(member -> !nodes.isAbsent(member.node()))
                        .count()
                == 1;
    }

    /** Turns a stand-in into a storage replica, although the absent member may still return. */
    private Optional<Step> filled(List<Member> present) {
        for (Member absent : absent(present)) {
            Optional<Member> standIn = standIn(absent, present);
            Optional<NodeId> next =
                    standIn.flatMap(member -> placeOf(member, present)).filter(nodes::mayTake);
            if (next.isPresent()) {
                return Optional.of(
                        new Step(
                                without(absent, standIn, next, present),
                                "a storage replica takes the place of the log replica for node '%s': only one node has the items"
                                        .formatted(nodes.name(absent.node()))));
            }
        }
        return Optional.empty();
    }

    private static List<Member> absent(List<Member> present) {
        return present.stream().filter(member -> member.role() == Role.ABSENT).toList();
    }

    /** Returns the members without the absent one, and with a storage replica for its stand-in. */
    private static List<Member> without(
            Member absent, Optional<Member> standIn, Optional<NodeId> next, List<Member> present) {
        List<Member> wanted = new ArrayList<>(present);
        wanted.remove(absent);
        standIn.ifPresent(member ->
                wanted.set(wanted.indexOf(member), new Member(next.orElseThrow(), Role.STORAGE)));
        return wanted;
    }

    /**
     * Returns the log replica that stands in for an absent member: the one in its zone, so that no
     * two members share a zone; otherwise one that is in no absent member's zone.
     */
    private Optional<Member> standIn(Member absent, List<Member> present) {
        List<Member> standIns =
                present.stream().filter(member -> member.role() == Role.LOG).toList();
        return standIns.stream()
                .filter(member -> zone(member).equals(zone(absent)))
                .findFirst()
                .or(() ->
                        standIns.stream()
                                .filter(member ->
                                        absent(present).stream()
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
     * Returns the node that gets the items in place of a stand-in. That is the stand-in's own node,
     * unless it is absent, given up, without the role storage, or nearly full.
     */
    private Optional<NodeId> placeOf(Member standIn, List<Member> present) {
        NodeId node = standIn.node();
        boolean mayStore = find(node).filter(known -> known.has(NodeRole.STORAGE)).isPresent();
        if (nodes.isAbsent(node) || nodes.isGivenUp(node) || !mayStore) {
            return successor(standIn, Role.STORAGE, present);
        }
        return headroom.hasRoom(node, 0)
                ? Optional.of(node)
                : successor(standIn, Role.STORAGE, present)
                        .filter(other -> headroom.hasRoom(other, 0))
                        .or(() -> Optional.of(node));
    }

    /**
     * Returns the node that takes a member's place. A log replica may share the zone of an absent
     * member.
     *
     * @param role the role that the successor gets
     */
    private Optional<NodeId> successor(Member gone, Role role, List<Member> present) {
        List<Member> staying =
                present.stream()
                        .filter(member -> !member.equals(gone))
                        .filter(member -> member.votes() || gone.role() == Role.STORAGE)
                        .toList();
        return fittest(staying, role, present, Optional.of(gone));
    }

    /** Returns the fittest node that is not a member and shares no zone with a staying member. */
    private Optional<NodeId> fittest(
            List<Member> staying, Role role, List<Member> present, Optional<Member> gone) {
        List<String> zones = staying.stream().flatMap(member -> zone(member).stream()).toList();
        List<NodeId> members = present.stream().map(Member::node).toList();
        List<ClusterNode> free =
                takers.stream()
                        .filter(node ->
                                !zones.contains(node.zone()) && !members.contains(node.node()))
                        .toList();
        List<ClusterNode> forLogs =
                role == Role.LOG ? NodeList.with(NodeRole.LOG, free) : List.of();
        Optional<NodeId> successor =
                (forLogs.isEmpty() ? NodeList.with(NodeRole.STORAGE, free) : forLogs)
                        .stream().min(fittestFirst(gone)).map(ClusterNode::node);
        successor.ifPresent(load::add);
        return successor;
    }

    private Comparator<ClusterNode> fittestFirst(Optional<Member> gone) {
        Optional<ClusterNode> failed =
                gone.map(Member::node).filter(nodes::isAway).flatMap(this::find);
        return Comparator.<ClusterNode, Boolean>comparing(node -> !headroom.hasRoom(node.node(), 0))
                .thenComparing(node -> failed.filter(node::sharesRackWith).isPresent())
                .thenComparing(node -> headroom.strain(node.node()))
                .thenComparing(load.fewestFirst(nodes.all()));
    }
}
