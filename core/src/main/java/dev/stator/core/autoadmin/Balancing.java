package dev.stator.core.autoadmin;

import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.NodeRole;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Chooses replicas that move within their zone although their nodes stay: off a full disk, else
 * from a node that has many to one that has few.
 *
 * <p>No move undoes another. One for numbers makes them more even, and leaves no disk nearly full
 * that is fuller than the one it relieves. One for space goes only where room is left, and the node
 * that it relieves gets nothing for a while. Load delays moves and causes none.
 */
final class Balancing {
    /** Between two moves off one full disk: a store gives room back only when it compacts. */
    static final long SHED_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** For so long after such a move the node gets no replica for the sake of numbers. */
    static final long REST_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Pairs of nodes for which all groups are gone through at one look. */
    private static final int PAIRS_MAX = 8;

    private final Map<NodeId, Long> shedAtNanos = new HashMap<>();

    /**
     * A group as its leader has reported it.
     *
     * @param sizeBytes of its items, as far as they are counted
     */
    record Group(GroupId id, List<Member> members, long sizeBytes) {
        /** Not where the other is a member already, or somebody is awaited. */
        boolean mayMove(NodeId from, NodeId to) {
            return members.stream().anyMatch(member -> member.node().equals(from))
                    && members.stream()
                            .allMatch(member ->
                                    member.role() == Member.Role.STORAGE
                                            && !member.node().equals(to));
        }
    }

    /** One replica goes to another node. */
    record Move(Group group, NodeId from, NodeId to, boolean isForSpace) {
        List<Member> members() {
            return group.members().stream()
                    .map(member ->
                            member.node().equals(from) ? new Member(to, member.role()) : member)
                    .toList();
        }
    }

    /** What is known at one look. */
    record View(Succession.Nodes nodes, Headroom headroom, Load load, List<Group> groups) {}

    /** The next moves, to be made together; the view's load is used up. */
    List<Move> plan(View view, long nowNanos) {
        shedAtNanos.values().removeIf(atNanos -> nowNanos - atNanos >= REST_NANOS);
        List<ClusterNode> settled = settled(view);
        Optional<Move> shed = shed(view, settled, nowNanos);
        shed.ifPresent(move -> shedAtNanos.put(move.from(), nowNanos));
        return shed.map(List::of).orElseGet(() -> evened(view, settled));
    }

    /**
     * The nodes that may give and take, those with the fewest replicas first. None of a zone where
     * a node is away with its replicas: the numbers there change again when it is back or replaced.
     */
    private static List<ClusterNode> settled(View view) {
        List<ClusterNode> storing = NodeList.with(NodeRole.STORAGE, view.nodes().all());
        List<String> unsettled =
                storing.stream()
                        .filter(node ->
                                view.nodes().isAway(node.node()) && view.load().of(node.node()) > 0)
                        .map(ClusterNode::zone)
                        .toList();
        return storing.stream()
                .filter(node -> !unsettled.contains(node.zone()))
                .filter(node ->
                        view.nodes().mayTake(node.node()) && view.headroom().isKnown(node.node()))
                .sorted(view.load().fewestFirst(storing))
                .toList();
    }

    private Optional<Move> shed(View view, List<ClusterNode> settled, long nowNanos) {
        return pairs(settled)
                .filter(pair ->
                        view.headroom().isFull(pair.from())
                                && view.headroom().hasRoom(pair.to(), 0))
                .filter(pair ->
                        !shedAtNanos.containsKey(pair.from())
                                || nowNanos - shedAtNanos.get(pair.from()) >= SHED_EVERY_NANOS)
                .filter(pair -> view.load().of(pair.from()) > 0)
                .sorted(Comparator.comparing(pair -> view.headroom().strain(pair.to())))
                .limit(PAIRS_MAX)
                .flatMap(pair -> largest(view, pair).stream())
                .findFirst();
    }

    private static Optional<Move> largest(View view, Pair pair) {
        return view.groups().stream()
                .filter(group ->
                        group.mayMove(pair.from(), pair.to())
                                && view.headroom().hasRoom(pair.to(), group.sizeBytes()))
                .max(Comparator.comparingLong(Group::sizeBytes))
                .map(group -> new Move(group, pair.from(), pair.to(), true));
    }

    private List<Move> evened(View view, List<ClusterNode> settled) {
        List<Pair> widest =
                pairs(settled)
                        .filter(pair ->
                                pair.isUneven(view.load()) && !shedAtNanos.containsKey(pair.to()))
                        .filter(pair -> view.headroom().mayRelieve(pair.to(), pair.from(), 0))
                        .sorted(Comparator.comparingInt(pair -> -pair.gap(view.load())))
                        .limit(PAIRS_MAX)
                        .toList();
        for (Pair pair : widest) {
            List<Move> moves = evened(view, pair);
            if (!moves.isEmpty()) {
                return moves;
            }
        }
        return List.of();
    }

    private static List<Move> evened(View view, Pair pair) {
        List<Move> moves = new ArrayList<>();
        long bytes = 0;
        for (Group group : view.groups()) {
            if (moves.size() < Relocation.MOVES_MAX
                    && pair.isUneven(view.load())
                    && group.mayMove(pair.from(), pair.to())
                    && view.headroom()
                            .mayRelieve(pair.to(), pair.from(), bytes + group.sizeBytes())) {
                moves.add(new Move(group, pair.from(), pair.to(), false));
                view.load().move(pair.from(), pair.to());
                bytes += group.sizeBytes();
            }
        }
        return moves;
    }

    /** Two nodes of one zone. */
    private record Pair(NodeId from, NodeId to) {
        int gap(Load load) {
            return load.of(from) - load.of(to);
        }

        /** Whether one replica less on the one, and more on the other, makes them more even. */
        boolean isUneven(Load load) {
            return gap(load) > 1;
        }
    }

    /** In the order of the nodes that take. */
    private static Stream<Pair> pairs(List<ClusterNode> nodes) {
        return nodes.stream()
                .flatMap(to ->
                        nodes.reversed().stream()
                                .filter(from -> from.zone().equals(to.zone()) && !from.equals(to))
                                .map(from -> new Pair(from.node(), to.node())));
    }
}
