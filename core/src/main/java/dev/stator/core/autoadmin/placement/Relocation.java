package dev.stator.core.autoadmin.placement;

import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.core.autoadmin.reports.Headroom;
import dev.stator.core.autoadmin.splits.Findings;
import dev.stator.core.metadata.Members;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.MembershipMessage.ChangeMembers;
import dev.stator.core.wire.MembershipMessage.TellRemoved;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.NodeRole;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Changes the members of groups when nodes are drained or away ({@link Succession}), fuller than
 * others in their zone ({@link Balancing}), or hotter ({@link Cooling}). The groups' leaders make
 * the changes and report the members with their routes. The tables' records follow those reports.
 */
public final class Relocation {
    /** How many moves may copy items at a time; {@link #copiesMax} is higher in a large cluster. */
    static final int MOVES_MAX = 4;

    /** How many moves may be in progress in all, including those that copy no items. */
    static final int STAND_INS_MAX = 256;

    static final long ASK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * How often all groups are examined. They are also examined at once when a node becomes absent.
     */
    private static final long LOOK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * While there is nothing to do, each group lengthens the pause between examinations by this.
     */
    private static final long CALM_NANOS_PER_GROUP = TimeUnit.MICROSECONDS.toNanos(500);

    private final AdminContext context;
    private final Findings findings;
    private final SortedMap<GroupId, List<Member>> moves = new TreeMap<>();
    private final Presence presence;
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
    private boolean noting;

    /** The tables whose records named other members than their leaders at the last examination. */
    private final SequencedSet<TableId> outdated = new LinkedHashSet<>();

    /**
     * The groups are not examined before this time unless nodes change, as the last examination
     * found nothing to do.
     */
    private long calmUntilNanos;

    private long calmNodesVersion;

    public Relocation(AdminContext context, Findings findings) {
        this.context = context;
        this.findings = findings;
        this.presence = new Presence(context);
        this.lookAtNanos = context.nowNanos();
        this.askAtNanos = context.nowNanos();
        this.calmUntilNanos = context.nowNanos();
        this.coolAtNanos = context.nowNanos() + Cooling.EVERY_NANOS;
    }

    /** Called with every tick, once the records are loaded. */
    public void advance() {
        NodeList nodes = context.records().nodes();
        boolean hasLevel = context.records().level() >= FeatureLevel.MEMBERS_CHANGE;
        boolean mayMove = // Earlier moves may have left no spare node.
                hasLevel && (nodes.nodes().size() > Placement.REPLICAS || nodes.version() > 0);
        if (hasLevel && presence.watch()) {
            lookAtNanos = context.nowNanos();
        }
        if (context.records().isInDoubt()) {
            return; // Another auto-admin may lead, so these records may be stale.
        }
        if (lookAtNanos - context.nowNanos() <= 0) {
            lookAtNanos = context.nowNanos() + LOOK_EVERY_NANOS;
            boolean isCalm =
                    isQuiet()
                            && !presence.isAnyAway()
                            && nodes.version() == calmNodesVersion
                            && calmUntilNanos - context.nowNanos() > 0;
            moves.entrySet()
                    .removeIf(move ->
                            isDone(move.getKey(), move.getValue())
                                    || (!mayMove && lacksMember(move.getValue())));
            unreplaced.removeIf(node -> !presence.isAbsent(node));
            stranded.removeIf(node -> !presence.isGivenUp(node));
            if (!mayMove) {
                nodes.nodes().forEach(node -> noteUnreplaced(node.node()));
            } else if (!isCalm) {
                look();
                calmNodesVersion = nodes.version();
                calmUntilNanos =
                        context.nowNanos()
                                + (isQuiet()
                                        ? context.tables().groupCount() * CALM_NANOS_PER_GROUP
                                        : 0);
            }
            if (moves.isEmpty() && coolAtNanos - context.nowNanos() <= 0) {
                coolAtNanos = context.nowNanos() + Cooling.EVERY_NANOS;
                cool();
            }
        }
        if (askAtNanos - context.nowNanos() <= 0) {
            askAtNanos = context.nowNanos() + ASK_AGAIN_NANOS;
            moves.forEach(this::ask);
        }
    }

    public boolean isQuiet() {
        return moves.isEmpty() && !noting;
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
                reportedGroups().stream()
                        .filter(group -> findings.groups().contains(group.id()))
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
        optional.keySet().retainAll(moves.keySet());
        copies = moves.keySet().stream().filter(this::isCopied).count();
        copiesMax =
                Math.max(
                        MOVES_MAX,
                        NodeList.with(NodeRole.STORAGE, presence.all()).size()
                                / Placement.REPLICAS);
        Load load = load();
        boolean hasStandIns = context.records().level() >= FeatureLevel.NODES_JOIN;
        Headroom headroom = context.usage().headroom();
        Succession succession = new Succession(presence, hasStandIns, load, headroom);
        consider(GroupId.SYSTEM, succession, headroom);
        for (TableRecord record : List.copyOf(context.tables().all())) {
            noteMembers(record);
            for (PartitionDescriptor partition : record.table().allPartitions()) {
                consider(new GroupId(partition.groupId()), succession, headroom);
            }
        }
        if (moves.isEmpty()) {
            // Balancing moves the groups with the fewest requests; hot groups are left to Cooling.
            List<Balancing.Group> groups = reportedGroups();
            Map<GroupId, Long> loads = new HashMap<>();
            findings.groups().forEach(group -> loads.put(group, findings.of(group).load()));
            groups.sort(Comparator.comparingLong(group -> loads.getOrDefault(group.id(), 0L)));
            balance(new Balancing.View(presence, headroom, load, groups));
        }
    }

    /**
     * Counts replicas by the planned moves and the leaders' reports, since the records lag behind.
     */
    private Load load() {
        Load load = new Load();
        for (TableRecord record : context.tables().all()) {
            for (PartitionDescriptor partition : record.table().allPartitions()) {
                GroupId group = new GroupId(partition.groupId());
                List<Member> known =
                        context.routes()
                                .find(group)
                                .map(GroupRoute::members)
                                .orElseGet(() -> Members.of(partition));
                moves.getOrDefault(group, known).forEach(member -> load.add(member.node()));
            }
        }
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

    /**
     * Returns the tables' groups whose leaders have reported and are up. Other members are
     * uncertain.
     */
    private List<Balancing.Group> reportedGroups() {
        List<Balancing.Group> groups = new ArrayList<>();
        for (TableRecord record : context.tables().all()) {
            for (PartitionDescriptor partition : record.table().allPartitions()) {
                context.routes()
                        .find(new GroupId(partition.groupId()))
                        .filter(route -> !presence.isAway(route.leader()))
                        .ifPresent(route ->
                                groups.add(
                                        new Balancing.Group(
                                                route.group(),
                                                route.members(),
                                                context.descriptions().sizeBytes(partition))));
            }
        }
        return groups;
    }

    /**
     * Takes a node's report of a replica. If the node is not a member, the leader is to tell it so.
     */
    public void held(GroupId group, NodeId node) {
        context.routes()
                .find(group)
                .filter(route -> context.records().level() >= FeatureLevel.MEMBERS_CHANGE)
                .filter(route -> route.members().stream().noneMatch(m -> m.node().equals(node)))
                .ifPresent(route ->
                        context.send(
                                Address.storage(route.leader()), new TellRemoved(group, node)));
    }

    /** Returns whether the leader reports the wanted members, or the group belongs to no table. */
    private boolean isDone(GroupId group, List<Member> wanted) {
        boolean isGone = !group.equals(GroupId.SYSTEM) && context.tables().tableOf(group).isEmpty();
        return isGone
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
        boolean hasRoom =
                known != null
                        || (moves.size() < STAND_INS_MAX && (!isCopied || copies < copiesMax));
        if (step.isPresent() && hasRoom) {
            copies += isCopied ? 1 : 0;
            moves.put(group, step.get().members());
            optional.remove(group);
            ask(group, step.get().members());
            context.journal().noteGroup(group, step.get().reason());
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

    // ---- The members in the tables' records

    /**
     * Updates outdated records one at a time, so that clients' requests get their turn in between.
     */
    private void noteMembers(TableRecord record) {
        if (withPresentMembers(record).isPresent()) {
            outdated.add(record.id());
            if (!noting) {
                noteNext();
            }
        }
    }

    private void noteNext() {
        noting = !outdated.isEmpty();
        if (noting) {
            context.change(outdated.removeFirst(), this::withPresentMembers, this::noteNext);
        }
    }

    private Optional<TableRecord> withPresentMembers(TableRecord record) {
        return record.withMembers(this::presentMembers);
    }

    private List<MemberDescriptor> presentMembers(PartitionDescriptor partition) {
        return context.routes()
                .find(new GroupId(partition.groupId()))
                .map(GroupRoute::members)
                .filter(
                        members -> // An absent member stays in the record.
                        members.stream().allMatch(m -> m.role() == Member.Role.STORAGE))
                .map(members -> members.stream().map(Members::describe).toList())
                .orElse(partition.members());
    }
}
