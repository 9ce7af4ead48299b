package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.controlplane.autoadmin.reports.GroupSet;
import dev.stator.controlplane.autoadmin.reports.ReplicaIndex;
import dev.stator.controlplane.autoadmin.splits.SplitFindings;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.MembershipMessage.ChangeMembers;
import dev.stator.protocol.messages.MembershipMessage.NotifyRemoved;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.partitions.Members;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Changes the members of groups when nodes are drained, down or slow ({@link SuccessorSelector}),
 * fuller than others in their zone ({@link Rebalancer}), hotter ({@link HeatRebalancer}), or have
 * more provisioned than they can serve ({@link LeadershipRebalancer}, and then {@link Rebalancer}).
 *
 * <p>A move is the list of members that a group should have, and a group has at most one. It is
 * sent to the group's leader repeatedly, until the leader reports these members with its route. If
 * a planned member fails meanwhile, the move is planned again or cancelled. The tables' records
 * follow the leaders' reports.
 *
 * <p>Moves are not stored: a new term derives them from the reports. Rebalancing begins only while
 * no other move is in progress.
 */
public final class ReplicaMover {
    /** How many moves may copy items at a time; {@link #copiesMax} is higher in a large cluster. */
    static final int MOVES_MAX = 4;

    /**
     * How many moves may be in progress in all, including those that copy no items. A large cluster
     * allows {@link #MOVES_MAX} for each node.
     */
    static final int ALL_MOVES_MAX = 256;

    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * How often groups are examined. They are also examined at once when a node comes to need a
     * failover.
     */
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How many due groups one tick examines. The next tick goes on with the others. */
    private static final int DUE_MAX = 512;

    private final AdminContext context;
    private final SplitFindings findings;
    private final SortedMap<GroupId, List<Member>> moves = new TreeMap<>();
    private final NodeLiveness liveness;
    private final ReplicaMoveQueue queue;
    private final RecordedMembers recorded;
    private final Rebalancer rebalancer = new Rebalancer();

    /** The moves that only rebalance, and may be cancelled. The map is never iterated. */
    private final Map<GroupId, Rebalancer.ReplicaMove> rebalancingMoves = new HashMap<>();

    /** The down nodes for which it was already logged that no log replica can replace them. */
    private final Set<NodeId> unreplaced = new TreeSet<>();

    /** The drained nodes for which it was already logged that no successor exists. */
    private final Set<NodeId> withoutSuccessor = new TreeSet<>();

    /** How many of the moves copy items. */
    private long copies;

    /**
     * How many repairs may copy items at a time. A large cluster allows one for each node of a
     * zone, because it loses nodes more often and has more nodes to take their replicas.
     */
    private long copiesMax;

    private long checkAtNanos;
    private long askAtNanos;
    private long rebalanceHeatAtNanos;

    /** The groups whose next step waits until fewer moves copy items. */
    private final NavigableSet<GroupId> awaitingCopy = new TreeSet<>();

    /** Whether the last planning pass has left due groups unexamined. */
    private boolean isBehind;

    public ReplicaMover(AdminContext context, SplitFindings findings) {
        this.context = context;
        this.findings = findings;
        this.liveness = new NodeLiveness(context);
        this.checkAtNanos = context.nowNanos();
        this.askAtNanos = context.nowNanos();
        this.queue = new ReplicaMoveQueue(context.replicas());
        this.recorded = new RecordedMembers(context);
        this.rebalanceHeatAtNanos = context.nowNanos() + HeatRebalancer.INTERVAL_NANOS;
    }

    /** Called with every tick, once the records are loaded. */
    public void advance() {
        if (context.records().level() >= FeatureLevel.MEMBERS_CHANGE && liveness.update()) {
            checkAtNanos = context.nowNanos();
        }
        if (context.records().isInDoubt()) {
            return; // Another auto-admin may lead, so these records may be stale.
        }
        if (checkAtNanos - context.nowNanos() <= 0) {
            checkAtNanos = context.nowNanos() + CHECK_INTERVAL_NANOS;
            endMoves();
            unreplaced.removeIf(node -> !liveness.needsFailover(node));
            withoutSuccessor.removeIf(node -> !liveness.isDeadOrDrained(node));
            if (moves.isEmpty()) {
                rebalanceLeaderships();
            }
            if (mayMove()) {
                checkGroups();
            } else {
                liveness.all().forEach(node -> logUnreplaced(node.node()));
            }
            if (moves.isEmpty() && rebalanceHeatAtNanos - context.nowNanos() <= 0) {
                rebalanceHeatAtNanos = context.nowNanos() + HeatRebalancer.INTERVAL_NANOS;
                rebalanceHeat();
            }
        } else if (isBehind) {
            endMoves();
            new PlanningPass().examineDue();
        }
        if (askAtNanos - context.nowNanos() <= 0) {
            askAtNanos = context.nowNanos() + RETRY_NANOS;
            moves.forEach(this::ask);
        }
    }

    /**
     * Returns whether moves are possible. Three nodes are enough if the list of nodes has ever
     * changed, since earlier moves may have left no spare node.
     */
    private boolean mayMove() {
        NodeList nodes = context.records().nodes();
        return context.records().level() >= FeatureLevel.MEMBERS_CHANGE
                && (nodes.nodes().size() > Placement.REPLICAS || nodes.version() > 0);
    }

    private void endMoves() {
        for (GroupId group : List.copyOf(moves.keySet())) {
            List<Member> wanted = Objects.requireNonNull(moves.get(group));
            if (isDone(group, wanted) || (!mayMove() && lacksMember(wanted))) {
                moves.remove(group);
                rebalancingMoves.remove(group);
                context.replicas().find(group).ifPresent(this::placed);
            }
        }
    }

    /** Called when a group is new, or has another leader or other members. */
    public void placed(ReplicaIndex.Group group) {
        if (mayMove()
                && (!group.members().equals(Members.of(group.partition()))
                        || group.members().stream()
                                .map(Member::node)
                                .anyMatch(node ->
                                        liveness.isDeadOrDrained(node)
                                                || liveness.needsFailover(node)))) {
            queue.add(group.id());
        }
    }

    public boolean isIdle() {
        return moves.isEmpty() && !isBehind && recorded.isIdle();
    }

    /** Returns whether a move in progress takes the node out of the system group. */
    public boolean takesSystemGroupFrom(NodeId node) {
        List<Member> wanted = moves.get(GroupId.SYSTEM);
        return wanted != null && wanted.stream().noneMatch(member -> member.node().equals(node));
    }

    private boolean lacksMember(List<Member> wanted) {
        return wanted.stream().anyMatch(member -> context.failures().isDown(member.node()));
    }

    private Stream<ClusterNode> healthyStorageNodes() {
        return NodeList.with(NodeRole.STORAGE, liveness.all()).stream()
                .filter(node ->
                        !node.isDraining()
                                && !context.failures().isDown(node.node())
                                && !liveness.isSlow(node.node()));
    }

    private void rebalanceLeaderships() {
        new LeadershipRebalancer(
                        healthyStorageNodes()
                                .map(ClusterNode::node)
                                .collect(Collectors.toCollection(LinkedHashSet::new)),
                        context.usage().provisioning(),
                        this::coldestFirst)
                .plan()
                .ifPresent(move -> {
                    moves.put(move.group().id(), move.members());
                    context.eventLog()
                            .logGroup(
                                    move.group().id(),
                                    "the leadership on node '%s' moves to node '%s', which has %s"
                                            .formatted(
                                                    liveness.name(move.from()),
                                                    liveness.name(move.to()),
                                                    Rebalancer.Reason.CAPACITY.advantage));
                });
    }

    private void rebalanceHeat() {
        if (findings.groups().isEmpty()) {
            return;
        }
        List<HeatRebalancer.HotGroup> groups =
                findings.groups().stream()
                        .flatMap(this::reported)
                        .map(group ->
                                new HeatRebalancer.HotGroup(
                                        group.id(),
                                        group.members(),
                                        group.sizeBytes(),
                                        findings.of(group.id())))
                        .toList();
        new HeatRebalancer(healthyStorageNodes().toList(), context.usage().freeCapacity(), groups)
                .plan()
                .ifPresent(move -> {
                    moves.put(move.group().id(), move.group().members());
                    context.eventLog()
                            .logGroup(
                                    move.group().id(),
                                    "the %s on node '%s' moves to node '%s', which has fewer requests"
                                            .formatted(
                                                    move.copies() ? "replica" : "leadership",
                                                    liveness.name(move.from()),
                                                    liveness.name(move.to())));
                });
    }

    private void checkGroups() {
        queue.updateNodeStates(liveness);
        PlanningPass pass = new PlanningPass();
        pass.examine(GroupId.SYSTEM);
        List.copyOf(moves.keySet()).forEach(pass::examine);
        pass.examineDue();
        queue.nextScanned().forEach(pass::examine);
        if (moves.isEmpty() && !isBehind) {
            rebalance(
                    new Rebalancer.ClusterView(
                            liveness, pass.freeCapacity, pass.replicaCounts, this::coldestFirst));
        }
    }

    /** The decisions of one tick. It examines no group twice. */
    private final class PlanningPass {
        final ReplicaCounts replicaCounts = countReplicas();
        final FreeCapacity freeCapacity = context.usage().freeCapacity();
        private final SuccessorSelector successors =
                new SuccessorSelector(
                        liveness,
                        context.records().level() >= FeatureLevel.NODES_JOIN,
                        replicaCounts,
                        freeCapacity);
        private final Set<GroupId> examined = new HashSet<>();

        PlanningPass() {
            copies = moves.keySet().stream().filter(ReplicaMover.this::needsCopy).count();
            copiesMax =
                    Math.max(
                            MOVES_MAX,
                            NodeList.with(NodeRole.STORAGE, liveness.all()).size()
                                    / Placement.REPLICAS);
        }

        void examineDue() {
            for (int i = 0; i < DUE_MAX && mayStartMove(true) && !awaitingCopy.isEmpty(); i++) {
                examine(awaitingCopy.removeFirst());
            }
            for (int i = 0; i < DUE_MAX && mayStartMove(false) && queue.hasDue(); i++) {
                queue.nextDue().ifPresent(this::examine);
            }
            isBehind = queue.hasDue();
        }

        void examine(GroupId group) {
            if (examined.add(group)) {
                context.replicas().find(group).ifPresent(recorded::compare);
                if (!isGone(group)) {
                    consider(group, successors, freeCapacity);
                }
            }
        }
    }

    private boolean mayStartMove(boolean needsCopy) {
        return moves.size() < Math.max(ALL_MOVES_MAX, MOVES_MAX * liveness.all().size())
                && (!needsCopy || copies < copiesMax);
    }

    /**
     * Counts replicas by the planned moves and the leaders' reports, since the records lag behind.
     */
    private ReplicaCounts countReplicas() {
        ReplicaCounts counts = new ReplicaCounts();
        liveness.all()
                .forEach(
                        node -> counts.add(node.node(), context.replicas().on(node.node()).size()));
        moves.forEach((id, wanted) ->
                context.replicas()
                        .find(id)
                        .ifPresent(group -> {
                            group.members().forEach(member -> counts.add(member.node(), -1));
                            wanted.forEach(member -> counts.add(member.node()));
                        }));
        return counts;
    }

    private void rebalance(Rebalancer.ClusterView view) {
        for (Rebalancer.ReplicaMove move : rebalancer.plan(view, context.nowNanos())) {
            moves.put(move.group().id(), move.members());
            rebalancingMoves.put(move.group().id(), move);
            context.eventLog()
                    .logGroup(
                            move.group().id(),
                            "the replica on node '%s' moves to node '%s', which has %s"
                                    .formatted(
                                            liveness.name(move.from()),
                                            liveness.name(move.to()),
                                            move.reason().advantage));
        }
    }

    /**
     * Returns the node's groups, those with the fewest requests first. Hot groups are left to
     * {@link HeatRebalancer}.
     */
    private Stream<Rebalancer.SizedGroup> coldestFirst(NodeId node) {
        GroupSet groups = context.replicas().on(node);
        ToLongFunction<GroupId> load = findings::expectedLoad;
        return Stream.concat(
                        groups.after(ReplicaIndex.START)
                                .filter(group -> load.applyAsLong(group) == 0),
                        groups.after(ReplicaIndex.START)
                                .filter(group -> load.applyAsLong(group) > 0)
                                .sorted(Comparator.comparingLong(load)))
                .flatMap(this::reported);
    }

    /**
     * Returns a table's group if its leader has reported and is up. Otherwise its members are
     * uncertain.
     */
    private Stream<Rebalancer.SizedGroup> reported(GroupId id) {
        return context
                .routes()
                .find(id)
                .filter(route -> !liveness.isDown(route.leader()))
                .flatMap(_ -> context.replicas().find(id))
                .map(group ->
                        new Rebalancer.SizedGroup(
                                id,
                                group.members(),
                                context.descriptions().sizeBytes(group.partition())))
                .stream();
    }

    /**
     * Handles a node's report of a replica. If the node is not a member, the leader is to tell it
     * so.
     */
    public void onReplicasReported(GroupId group, NodeId node) {
        context.routes()
                .find(group)
                .filter(route -> context.records().level() >= FeatureLevel.MEMBERS_CHANGE)
                .filter(route -> !route.hasMember(node))
                .ifPresent(route ->
                        context.send(
                                Address.storage(route.leader()), new NotifyRemoved(group, node)));
    }

    private boolean isGone(GroupId group) {
        return !group.equals(GroupId.SYSTEM) && context.tables().tableOf(group).isEmpty();
    }

    /** Returns whether the leader reports the wanted members, or the group belongs to no table. */
    private boolean isDone(GroupId group, List<Member> wanted) {
        return isGone(group)
                || context.routes()
                        .find(group)
                        .filter(route -> route.members().equals(wanted))
                        .isPresent();
    }

    private void consider(GroupId group, SuccessorSelector successors, FreeCapacity freeCapacity) {
        Optional<GroupRoute> route = context.routes().find(group);
        List<Member> known = moves.get(group);
        if (route.isEmpty()) {
            return;
        }
        List<Member> current = route.get().members();
        if (known != null
                && isStillRight(known, current, successors)
                && !isOutdated(group, freeCapacity)) {
            return;
        }
        // If a planned member has failed and no other is needed, the move is cancelled.
        Optional<SuccessorSelector.MemberChange> change =
                successors
                        .next(current)
                        .or(() ->
                                Optional.ofNullable(known)
                                        .map(_ ->
                                                new SuccessorSelector.MemberChange(
                                                        current,
                                                        "no replica is moved: the node chosen for it is down, drained or full")));
        if (change.isEmpty()) {
            current.stream().filter(Member::votes).map(Member::node).forEach(this::logUnreplaced);
        }
        if (known != null
                && change.isPresent()
                && isEquivalent(known, change.get().members(), current)) {
            return; // Another target would only restart the copy.
        }
        boolean needsCopy = change.isPresent() && needsCopy(change.get().members(), current);
        if (change.isPresent() && (known != null || mayStartMove(needsCopy))) {
            copies += needsCopy ? 1 : 0;
            moves.put(group, change.get().members());
            rebalancingMoves.remove(group);
            ask(group, change.get().members());
            context.eventLog().logGroup(group, change.get().reason());
        } else if (needsCopy) {
            awaitingCopy.add(group);
        }
    }

    private void logUnreplaced(NodeId node) {
        if (liveness.isReplacedAsSlow(node)) {
            return; // It still votes.
        }
        if (liveness.needsFailover(node) && unreplaced.add(node)) {
            context.eventLog()
                    .log(
                            "no free node can replace node '%s': its partitions continue with one replica less"
                                    .formatted(liveness.name(node)));
        } else if (!liveness.isDown(node)
                && liveness.isDeadOrDrained(node)
                && withoutSuccessor.add(node)) {
            context.eventLog()
                    .log(
                            "no node can take the replicas of node '%s', which is drained: start a storage node in its zone"
                                    .formatted(liveness.name(node)));
        }
    }

    /**
     * Returns whether a rebalancing move goes to a disk that has filled up since it was planned.
     */
    private boolean isOutdated(GroupId group, FreeCapacity freeCapacity) {
        Rebalancer.ReplicaMove move = rebalancingMoves.get(group);
        return move != null
                && freeCapacity.isFull(move.to())
                && !freeCapacity.mayRelieve(move.to(), move.from(), 0);
    }

    /**
     * Returns whether a planned move still fits: no planned voter is dead, drained or in need of a
     * failover, and every storage member that needs a failover loses its vote.
     */
    private boolean isStillRight(
            List<Member> wanted, List<Member> current, SuccessorSelector successors) {
        return wanted.stream()
                        .filter(Member::votes)
                        .noneMatch(member ->
                                liveness.isDeadOrDrained(member.node())
                                        || liveness.needsFailover(member.node()))
                && current.stream()
                        .filter(member -> member.role() == Member.Role.STORAGE)
                        .filter(successors::needsLogReplica)
                        .allMatch(member ->
                                wanted.contains(new Member(member.node(), Member.Role.ABSENT)));
    }

    /**
     * Returns whether two moves differ at most in their new nodes, and the first move's are usable.
     */
    private boolean isEquivalent(List<Member> known, List<Member> wanted, List<Member> current) {
        Set<NodeId> nodes = current.stream().map(Member::node).collect(Collectors.toSet());
        return known.size() == wanted.size()
                && IntStream.range(0, known.size())
                        .allMatch(i -> {
                            Member one = known.get(i);
                            Member other = wanted.get(i);
                            if (nodes.contains(one.node()) || nodes.contains(other.node())) {
                                return one.equals(other);
                            }
                            return one.role() == other.role() && liveness.mayHost(one.node());
                        });
    }

    private boolean needsCopy(GroupId moving) {
        return context.routes()
                .find(moving)
                .filter(route -> needsCopy(moves.getOrDefault(moving, List.of()), route.members()))
                .isPresent();
    }

    /**
     * Returns whether the wanted members include a storage replica that does not have the items
     * yet.
     */
    private static boolean needsCopy(List<Member> wanted, List<Member> current) {
        return wanted.stream()
                .filter(member -> member.role() == Member.Role.STORAGE)
                .anyMatch(member ->
                        current.stream()
                                .noneMatch(before ->
                                        before.node().equals(member.node())
                                                && before.role() != Member.Role.LOG));
    }

    private void ask(GroupId group, List<Member> wanted) {
        Invariants.check(
                wanted.stream().map(Member::node).distinct().count() == wanted.size(),
                "a node is to be a member twice",
                group,
                wanted);
        context.routes()
                .find(group)
                .ifPresent(route ->
                        context.send(
                                Address.storage(route.leader()), new ChangeMembers(group, wanted)));
    }
}
