package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.reports.GroupSet;
import dev.stator.controlplane.autoadmin.reports.Headroom;
import dev.stator.controlplane.autoadmin.reports.ReplicaIndex;
import dev.stator.controlplane.autoadmin.splits.Findings;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.MembershipMessage.ChangeMembers;
import dev.stator.protocol.messages.MembershipMessage.TellRemoved;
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
 * Changes the members of groups when nodes are drained or away ({@link Succession}), fuller than
 * others in their zone ({@link Balancing}), or hotter ({@link Cooling}). The groups' leaders make
 * the changes and report the members with their routes. The tables' records follow those reports.
 */
public final class Relocation {
    /** How many moves may copy items at a time; {@link #copiesMax} is higher in a large cluster. */
    static final int MOVES_MAX = 4;

    /**
     * How many moves may be in progress in all, including those that copy no items. A large cluster
     * allows {@link #MOVES_MAX} for each node.
     */
    static final int STAND_INS_MAX = 256;

    static final long ASK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How often groups are examined. They are also examined at once when a node becomes absent. */
    private static final long LOOK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How many due groups one tick examines. The next tick goes on with the others. */
    private static final int DUE_MAX = 512;

    private final AdminContext context;
    private final Findings findings;
    private final SortedMap<GroupId, List<Member>> moves = new TreeMap<>();
    private final Presence presence;
    private final RelocationQueue queue;
    private final RecordedMembers recorded;
    private final Balancing balancing = new Balancing();

    /** The moves that only balance, and may be given up. The map is never iterated. */
    private final Map<GroupId, Balancing.Move> optional = new HashMap<>();

    /** The absent nodes for which the journal already says that no stand-in exists. */
    private final Set<NodeId> unreplaced = new TreeSet<>();

    /** The drained nodes for which the journal already says that no successor exists. */
    private final Set<NodeId> stranded = new TreeSet<>();

    /** How many of the moves copy items. */
    private long copies;

    /**
     * How many repairs may copy items at a time. A large cluster allows one for each node of a
     * zone, because it loses nodes more often and has more nodes to take their replicas.
     */
    private long copiesMax;

    private long lookAtNanos;
    private long askAtNanos;
    private long coolAtNanos;

    /** The groups whose next step waits until fewer moves copy items. */
    private final NavigableSet<GroupId> uncopied = new TreeSet<>();

    /** Whether the last examination has left due groups. */
    private boolean isBehind;

    public Relocation(AdminContext context, Findings findings) {
        this.context = context;
        this.findings = findings;
        this.presence = new Presence(context);
        this.lookAtNanos = context.nowNanos();
        this.askAtNanos = context.nowNanos();
        this.queue = new RelocationQueue(context.replicas());
        this.recorded = new RecordedMembers(context);
        this.coolAtNanos = context.nowNanos() + Cooling.EVERY_NANOS;
    }

    /** Called with every tick, once the records are loaded. */
    public void advance() {
        if (context.records().level() >= FeatureLevel.MEMBERS_CHANGE && presence.watch()) {
            lookAtNanos = context.nowNanos();
        }
        if (context.records().isInDoubt()) {
            return; // Another auto-admin may lead, so these records may be stale.
        }
        if (lookAtNanos - context.nowNanos() <= 0) {
            lookAtNanos = context.nowNanos() + LOOK_EVERY_NANOS;
            endMoves();
            unreplaced.removeIf(node -> !presence.isAbsent(node));
            stranded.removeIf(node -> !presence.isGivenUp(node));
            if (mayMove()) {
                look();
            } else {
                presence.all().forEach(node -> noteUnreplaced(node.node()));
            }
            if (moves.isEmpty() && coolAtNanos - context.nowNanos() <= 0) {
                coolAtNanos = context.nowNanos() + Cooling.EVERY_NANOS;
                cool();
            }
        } else if (isBehind) {
            endMoves();
            new Examination().takeDue();
        }
        if (askAtNanos - context.nowNanos() <= 0) {
            askAtNanos = context.nowNanos() + ASK_AGAIN_NANOS;
            moves.forEach(this::ask);
        }
    }

    /** Earlier moves may have left no spare node. */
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
                optional.remove(group);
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
                                        presence.isGivenUp(node) || presence.isAbsent(node)))) {
            queue.add(group.id());
        }
    }

    public boolean isQuiet() {
        return moves.isEmpty() && !isBehind && recorded.isQuiet();
    }

    /** Returns whether a move in progress takes the node out of the system group. */
    public boolean takesSystemGroupFrom(NodeId node) {
        List<Member> wanted = moves.get(GroupId.SYSTEM);
        return wanted != null && wanted.stream().noneMatch(member -> member.node().equals(node));
    }

    private boolean lacksMember(List<Member> wanted) {
        return wanted.stream().anyMatch(member -> context.failures().isAway(member.node()));
    }

    private void cool() {
        if (findings.groups().isEmpty()) {
            return;
        }
        List<ClusterNode> settled =
                NodeList.with(NodeRole.STORAGE, presence.all()).stream()
                        .filter(node -> !node.leaves() && !context.failures().isAway(node.node()))
                        .toList();
        List<Cooling.Group> groups =
                findings.groups().stream()
                        .flatMap(this::reported)
                        .map(group ->
                                new Cooling.Group(
                                        group.id(),
                                        group.members(),
                                        group.sizeBytes(),
                                        findings.of(group.id())))
                        .toList();
        new Cooling(settled, context.usage().headroom(), groups)
                .plan()
                .ifPresent(move -> {
                    moves.put(move.group().id(), move.group().members());
                    context.journal()
                            .noteGroup(
                                    move.group().id(),
                                    "the %s on node '%s' moves to node '%s', which has fewer requests"
                                            .formatted(
                                                    move.copies() ? "replica" : "leadership",
                                                    presence.name(move.from()),
                                                    presence.name(move.to())));
                });
    }

    private void look() {
        queue.watch(presence);
        Examination examination = new Examination();
        examination.take(GroupId.SYSTEM);
        List.copyOf(moves.keySet()).forEach(examination::take);
        examination.takeDue();
        queue.nextSwept().forEach(examination::take);
        if (moves.isEmpty() && !isBehind) {
            balance(
                    new Balancing.View(
                            presence, examination.headroom, examination.load, this::coldestFirst));
        }
    }

    /** The decisions of one tick. It examines no group twice. */
    private final class Examination {
        final Load load = load();
        final Headroom headroom = context.usage().headroom();
        private final Succession succession =
                new Succession(
                        presence,
                        context.records().level() >= FeatureLevel.NODES_JOIN,
                        load,
                        headroom);
        private final Set<GroupId> taken = new HashSet<>();

        Examination() {
            copies = moves.keySet().stream().filter(Relocation.this::isCopied).count();
            copiesMax =
                    Math.max(
                            MOVES_MAX,
                            NodeList.with(NodeRole.STORAGE, presence.all()).size()
                                    / Placement.REPLICAS);
        }

        void takeDue() {
            for (int i = 0; i < DUE_MAX && hasRoom(true) && !uncopied.isEmpty(); i++) {
                take(uncopied.removeFirst());
            }
            for (int i = 0; i < DUE_MAX && hasRoom(false) && queue.hasDue(); i++) {
                queue.nextDue().ifPresent(this::take);
            }
            isBehind = queue.hasDue();
        }

        void take(GroupId group) {
            if (taken.add(group)) {
                context.replicas().find(group).ifPresent(recorded::compare);
                if (!isGone(group)) {
                    consider(group, succession, headroom);
                }
            }
        }
    }

    private boolean hasRoom(boolean isCopied) {
        return moves.size() < Math.max(STAND_INS_MAX, MOVES_MAX * presence.all().size())
                && (!isCopied || copies < copiesMax);
    }

    /**
     * Counts replicas by the planned moves and the leaders' reports, since the records lag behind.
     */
    private Load load() {
        Load load = new Load();
        presence.all()
                .forEach(node -> load.add(node.node(), context.replicas().on(node.node()).size()));
        moves.forEach((id, wanted) ->
                context.replicas()
                        .find(id)
                        .ifPresent(group -> {
                            group.members().forEach(member -> load.add(member.node(), -1));
                            wanted.forEach(member -> load.add(member.node()));
                        }));
        return load;
    }

    private void balance(Balancing.View view) {
        for (Balancing.Move move : balancing.plan(view, context.nowNanos())) {
            moves.put(move.group().id(), move.members());
            optional.put(move.group().id(), move);
            context.journal()
                    .noteGroup(
                            move.group().id(),
                            "the replica on node '%s' moves to node '%s', which has %s"
                                    .formatted(
                                            presence.name(move.from()),
                                            presence.name(move.to()),
                                            move.isForSpace() ? "room on its disk" : "fewer"));
        }
    }

    /** Balancing moves the groups with the fewest requests; hot groups are left to Cooling. */
    private Stream<Balancing.Group> coldestFirst(NodeId node) {
        GroupSet groups = context.replicas().on(node);
        ToLongFunction<GroupId> load =
                group -> findings.groups().contains(group) ? findings.of(group).load() : 0;
        return Stream.concat(
                        groups.after(ReplicaIndex.START)
                                .filter(group -> load.applyAsLong(group) == 0),
                        groups.after(ReplicaIndex.START)
                                .filter(group -> load.applyAsLong(group) > 0)
                                .sorted(Comparator.comparingLong(load)))
                .flatMap(this::reported);
    }

    /**
     * Returns a table's group if its leader has reported and is up. Other members are uncertain.
     */
    private Stream<Balancing.Group> reported(GroupId id) {
        return context
                .routes()
                .find(id)
                .filter(route -> !presence.isAway(route.leader()))
                .flatMap(_ -> context.replicas().find(id))
                .map(group ->
                        new Balancing.Group(
                                id,
                                group.members(),
                                context.descriptions().sizeBytes(group.partition())))
                .stream();
    }

    /**
     * Takes a node's report of a replica. If the node is not a member, the leader is to tell it so.
     */
    public void held(GroupId group, NodeId node) {
        context.routes()
                .find(group)
                .filter(route -> context.records().level() >= FeatureLevel.MEMBERS_CHANGE)
                .filter(route -> !route.hasMember(node))
                .ifPresent(route ->
                        context.send(
                                Address.storage(route.leader()), new TellRemoved(group, node)));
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

    private void consider(GroupId group, Succession succession, Headroom headroom) {
        Optional<GroupRoute> route = context.routes().find(group);
        List<Member> known = moves.get(group);
        if (route.isEmpty()) {
            return;
        }
        List<Member> present = route.get().members();
        if (known != null
                && isStillRight(known, present, succession)
                && !isOutdated(group, headroom)) {
            return;
        }
        // If a planned member has failed and no other is needed, the move is cancelled.
        Optional<Succession.Step> step =
                succession
                        .next(present)
                        .or(() ->
                                Optional.ofNullable(known)
                                        .map(_ ->
                                                new Succession.Step(
                                                        present,
                                                        "no replica is moved: the node chosen for it is down, drained or full")));
        if (step.isEmpty()) {
            present.stream().filter(Member::votes).map(Member::node).forEach(this::noteUnreplaced);
        }
        if (known != null
                && step.isPresent()
                && doesTheSame(known, step.get().members(), present)) {
            return; // Another target would only restart the copy.
        }
        boolean isCopied = step.isPresent() && isCopied(step.get().members(), present);
        if (step.isPresent() && (known != null || hasRoom(isCopied))) {
            copies += isCopied ? 1 : 0;
            moves.put(group, step.get().members());
            optional.remove(group);
            ask(group, step.get().members());
            context.journal().noteGroup(group, step.get().reason());
        } else if (isCopied) {
            uncopied.add(group);
        }
    }

    private void noteUnreplaced(NodeId node) {
        if (presence.isAbsent(node) && unreplaced.add(node)) {
            context.journal()
                    .note(
                            "no free node can replace node '%s': its partitions continue with one replica less"
                                    .formatted(presence.name(node)));
        } else if (!presence.isAway(node) && presence.isGivenUp(node) && stranded.add(node)) {
            context.journal()
                    .note(
                            "no node can take the replicas of node '%s', which is drained: start a storage node in its zone"
                                    .formatted(presence.name(node)));
        }
    }

    /** Returns whether a balancing move goes to a disk that has filled up since it was planned. */
    private boolean isOutdated(GroupId group, Headroom headroom) {
        Balancing.Move move = optional.get(group);
        return move != null
                && headroom.isFull(move.to())
                && !headroom.mayRelieve(move.to(), move.from(), 0);
    }

    /**
     * Returns whether a planned move still fits: no planned voter is absent or given up, and every
     * absent storage member is planned as absent.
     */
    private boolean isStillRight(List<Member> wanted, List<Member> present, Succession succession) {
        return wanted.stream()
                        .filter(Member::votes)
                        .noneMatch(member ->
                                presence.isGivenUp(member.node())
                                        || presence.isAbsent(member.node()))
                && present.stream()
                        .filter(member -> member.role() == Member.Role.STORAGE)
                        .filter(succession::needsStandIn)
                        .allMatch(member ->
                                wanted.contains(new Member(member.node(), Member.Role.ABSENT)));
    }

    /**
     * Returns whether two moves differ at most in their new nodes, and the first move's are usable.
     */
    private boolean doesTheSame(List<Member> known, List<Member> wanted, List<Member> present) {
        Set<NodeId> nodes = present.stream().map(Member::node).collect(Collectors.toSet());
        return known.size() == wanted.size()
                && IntStream.range(0, known.size())
                        .allMatch(i -> {
                            Member one = known.get(i);
                            Member other = wanted.get(i);
                            if (nodes.contains(one.node()) || nodes.contains(other.node())) {
                                return one.equals(other);
                            }
                            return one.role() == other.role() && presence.mayTake(one.node());
                        });
    }

    private boolean isCopied(GroupId moving) {
        return context.routes()
                .find(moving)
                .filter(route -> isCopied(moves.getOrDefault(moving, List.of()), route.members()))
                .isPresent();
    }

    /**
     * Returns whether the wanted members include a storage replica that does not have the items
     * yet.
     */
    private static boolean isCopied(List<Member> wanted, List<Member> present) {
        return wanted.stream()
                .filter(member -> member.role() == Member.Role.STORAGE)
                .anyMatch(member ->
                        present.stream()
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
