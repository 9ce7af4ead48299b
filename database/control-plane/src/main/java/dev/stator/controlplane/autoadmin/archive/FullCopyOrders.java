package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.protocol.archive.ArchiveAssignment.ConfirmedUploads;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that creates each full copy that the archiver wants: the group's leader, whose
 * replica is intact. The order stays with that node while it works on it, also when the leader
 * changes.
 *
 * <p>A full copy is ordered again only when its node has stopped working on it, and the archiver
 * has compacted all that the node had uploaded by then and still wants it. So an object store that
 * is down causes no second full copy.
 */
final class FullCopyOrders {
    /** For how long a node must have reported no work on a full copy before it is ordered again. */
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * How many of the groups that need a full copy one tick examines. While there are more orders
     * than this, they are examined only once a second.
     */
    static final int EXAMINED_MAX = 2_048;

    private static final class CopyOrder {
        private final NodeId node;
        private final long number;
        private final long orderedNanos;

        /** What the node had uploaded when it was first found idle; null while it works. */
        private @Nullable List<Uploaded> uploadsWhenIdle;

        private long idleSinceNanos;

        CopyOrder(NodeId node, long number, long orderedNanos) {
            this.node = node;
            this.number = number;
            this.orderedNanos = orderedNanos;
        }
    }

    private final AdminContext context;
    private final SpoolPoll poll;
    private final long term;
    private final NavigableMap<GroupId, CopyOrder> orders = new TreeMap<>();
    private final Map<NodeId, List<ArchiveOrders.FullCopyOrder>> byNode = new TreeMap<>();
    private int nextWanted;
    private long examinedAtNanos;

    FullCopyOrders(AdminContext context, SpoolPoll poll, long term) {
        this.context = context;
        this.poll = poll;
        this.term = term;
    }

    /** Drops finished and failed orders, and returns whether it has issued a new one. */
    boolean advance(ArchiveStatus status) {
        if (orders.size() > EXAMINED_MAX
                && context.nowNanos() - examinedAtNanos < SpoolPoll.INTERVAL_NANOS) {
            return false;
        }
        examinedAtNanos = context.nowNanos();
        orders.keySet().removeIf(group -> !status.wantsFullCopy(group));
        // Caches the manifest's answers, which are the same for many orders. The map is never
        // iterated.
        Map<ConfirmedUploads, Boolean> known = new HashMap<>();
        Predicate<ConfirmedUploads> isCompacted =
                uploads ->
                        known.computeIfAbsent(
                                uploads,
                                _ ->
                                        status.manifest()
                                                .hasCompacted(
                                                        uploads.node(), uploads.incarnations()));
        orders.entrySet()
                .removeIf(entry -> hasFailed(entry.getKey(), entry.getValue(), isCompacted));
        Map<NodeId, Integer> counts = new TreeMap<>();
        orders.values().forEach(order -> counts.merge(order.node, 1, Integer::sum));
        int before = orders.size();
        List<GroupId> wanted = status.wantedFullCopies();
        int end = Math.min(wanted.size(), nextWanted + EXAMINED_MAX);
        while (nextWanted < end) {
            GroupId group = wanted.get(nextWanted++);
            Optional<NodeId> leader = context.routes().find(group).map(GroupRoute::leader);
            if (!orders.containsKey(group)
                    && leader.isPresent()
                    && !context.failures().isDown(leader.get())
                    && counts.merge(leader.get(), 1, Integer::sum)
                            <= ArchiveOrders.FULL_COPIES_MAX) {
                long number = PartitionCall.idInTerm(term, context.newCallId());
                orders.put(group, new CopyOrder(leader.get(), number, context.nowNanos()));
            }
        }
        nextWanted = nextWanted < wanted.size() ? nextWanted : 0;
        byNode.clear();
        orders.forEach((group, order) ->
                byNode.computeIfAbsent(order.node, _ -> new ArrayList<>())
                        .add(new ArchiveOrders.FullCopyOrder(group, order.number)));
        return orders.size() > before;
    }

    private boolean hasFailed(
            GroupId group, CopyOrder order, Predicate<ConfirmedUploads> isCompacted) {
        if (context.failures().isDown(order.node) || !isMember(order.node, group)) {
            return true;
        }
        Optional<SpoolPoll.SpoolAnswer> answer =
                poll.answerOf(order.node)
                        .filter(known -> known.askedNanos() - order.orderedNanos > 0);
        if (answer.isEmpty() || answer.get().report().fullCopiesInProgress().contains(group)) {
            order.uploadsWhenIdle = null;
            return false;
        }
        if (order.uploadsWhenIdle == null) {
            order.uploadsWhenIdle = answer.get().report().uploads();
            order.idleSinceNanos = answer.get().askedNanos();
        }
        return answer.get().askedNanos() - order.idleSinceNanos >= IDLE_NANOS
                && isCompacted.test(new ConfirmedUploads(order.node, order.uploadsWhenIdle));
    }

    private boolean isMember(NodeId node, GroupId group) {
        return context.routes().find(group).stream()
                .flatMap(route -> route.members().stream())
                .anyMatch(member -> member.node().equals(node));
    }

    boolean hasOrderBefore(long nanos) {
        return orders.values().stream().anyMatch(order -> order.orderedNanos - nanos < 0);
    }

    /** Forgets all orders, because their epoch was left. */
    void clear() {
        orders.clear();
        byNode.clear();
    }

    List<ArchiveOrders.FullCopyOrder> of(NodeId node) {
        return byNode.getOrDefault(node, List.of());
    }
}
