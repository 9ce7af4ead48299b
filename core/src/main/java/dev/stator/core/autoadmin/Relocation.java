package dev.stator.core.autoadmin;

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
 * Gives groups other members: where the nodes of some are leaving or away ({@link Succession}), and
 * where these are fuller than others of their zone ({@link Balancing}) or hotter ({@link Cooling}).
 * Leaders do the work, and say with their routes who the members are; the records of the tables
 * follow them.
 */
final class Relocation {
    /** Groups that get another member with items at a time; see {@link #copiesMax}. */
    static final int MOVES_MAX = 4;

    /** The same for members that get the recent log only, or have the items. */
    static final int STAND_INS_MAX = 256;

    static final long ASK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How often all groups are looked at; and at once when a stand-in becomes due. */
    private static final long LOOK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** While there is nothing to do, all are looked at so much more seldom for each group. */
    private static final long CALM_NANOS_PER_GROUP = TimeUnit.MICROSECONDS.toNanos(500);

    private final AdminContext context;
    private final Findings findings;
    private final SortedMap<GroupId, List<Member>> moves = new TreeMap<>();
    private final Presence presence;
    private final Balancing balancing = new Balancing();

    /** Of the moves, those that no group needs. Never iterated. */
    private final Map<GroupId, Balancing.Move> optional = new HashMap<>();

    /** Nodes that are absent, of which it was said that nobody stands in for them. */
    private final Set<NodeId> unreplaced = new TreeSet<>();

    /** Nodes that are given up, of which it was said that nobody takes their replicas. */
    private final Set<NodeId> stranded = new TreeSet<>();

    /** Of the moves, those by which somebody gets the items. */
    private long copies;

    /**
     * Of those that groups need. A large cluster makes one for each node of a zone: it loses nodes
     * more often, and has more that can take their replicas.
     */
    private long copiesMax;

    private long lookAtNanos;
    private long askAtNanos;
    private long coolAtNanos;
    private boolean noting;

    /** Tables whose records name other members than their leaders did at the last look. */
    private final SequencedSet<TableId> outdated = new LinkedHashSet<>();

    /**
     * Until when groups are not looked at, unless nodes change: the last look found nothing to do.
     */
    private long calmUntilNanos;

    private long calmNodesVersion;

    Relocation(AdminContext context, Findings findings) {
        this.context = context;
        this.findings = findings;
        this.presence = new Presence(context);
        this.lookAtNanos = context.nowNanos();
        this.askAtNanos = context.nowNanos();
        this.calmUntilNanos = context.nowNanos();
        this.coolAtNanos = context.nowNanos() + Cooling.EVERY_NANOS;
    }

    /** To be called with every tick, once all tables are known. */
    void advance() {
        NodeList nodes = context.records().nodes();
        boolean hasLevel = context.records().level() >= FeatureLevel.MEMBERS_CHANGE;
        boolean mayMove = // The last ones to move may have left no node to spare.
                hasLevel && (nodes.nodes().size() > Placement.REPLICAS || nodes.version() > 0);
        if (hasLevel && presence.watch()) {
            lookAtNanos = context.nowNanos();
        }
        if (context.records().isInDoubt()) {
            return; // Another auto-admin may lead, and what this one knows may be old.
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

    boolean isQuiet() {
        return moves.isEmpty() && !noting;
    }

    /** Whether a node is about to be no member of the system group any more. */
    boolean takesSystemGroupFrom(NodeId node) {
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
            // Numbers are evened out by the groups with the fewest requests: heat has moves of its
            // own.
            List<Balancing.Group> groups = reportedGroups();
            Map<GroupId, Long> loads = new HashMap<>();
            findings.groups().forEach(group -> loads.put(group, findings.of(group).load()));
            groups.sort(Comparator.comparingLong(group -> loads.getOrDefault(group.id(), 0L)));
            balance(new Balancing.View(presence, headroom, load, groups));
        }
    }

    /** By what is decided and what leaders say: the records follow later. */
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
     * Those of tables whose leaders have reported and are there: of the others nothing is certain.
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

    /** A node has a replica of the group: it may not have heard that it is no member any more. */
    void held(GroupId group, NodeId node) {
        context.routes()
                .find(group)
                .filter(route -> context.records().level() >= FeatureLevel.MEMBERS_CHANGE)
                .filter(route -> route.members().stream().noneMatch(m -> m.node().equals(node)))
                .ifPresent(route ->
                        context.send(
                                Address.storage(route.leader()), new TellRemoved(group, node)));
    }

    /** The leader names these members; or the group is of no table any more. */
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
        // Where who was to be a member has gone, and nobody else is needed, all stays as it is.
        Optional<Succession.Step> step =
                succession
                        .next(present)
                        .or(() ->
                                Optional.ofNullable(known)
                                        .map(_ ->
                                                new Succession.Step(
                                                        present,
                                                        "the members stay: a node that was to be one is away, drained or full")));
        if (step.isEmpty()) {
            present.stream().filter(Member::votes).map(Member::node).forEach(this::noteUnreplaced);
        }
        if (known != null
                && step.isPresent()
                && doesTheSame(known, step.get().members(), present)) {
            return; // Another node in the place of its new one would begin anew.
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
                            "no node can stand in for node '%s': its groups go on with a member less"
                                    .formatted(presence.name(node)));
        } else if (!presence.isAway(node) && presence.isGivenUp(node) && stranded.add(node)) {
            context.journal()
                    .note(
                            "no node can take the replicas of node '%s', which is drained: start a storage node in its zone"
                                    .formatted(presence.name(node)));
        }
    }

    /**
     * Whether a move that no group needs goes to a disk that has filled up since it was decided.
     */
    private boolean isOutdated(GroupId group, Headroom headroom) {
        Balancing.Move move = optional.get(group);
        return move != null
                && headroom.isFull(move.to())
                && !headroom.mayRelieve(move.to(), move.from(), 0);
    }

    /**
     * Whether nobody who is to be a member has gone since that was decided, nor one with items that
     * was to leave alive.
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

    /** Whether two moves differ in their new nodes at most, and those of the first can go on. */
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

    /** Whether somebody is to get the items who did not have them. */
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

    // ---- What the tables' records say

    /** One record at a time: clients' requests have their turn in between. */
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
                        members -> // Who is away for a while stays in the record.
                        members.stream().allMatch(m -> m.role() == Member.Role.STORAGE))
                .map(members -> members.stream().map(Members::describe).toList())
                .orElse(partition.members());
    }
}
