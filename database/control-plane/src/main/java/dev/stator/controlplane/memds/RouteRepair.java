package dev.stator.controlplane.memds;

import dev.stator.model.Bytes;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage.Branch;
import dev.stator.protocol.messages.MetadataMessage.CompareRoutes;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.RoutesCompared;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the routes that another MemDS node has and this one lacks (anti-entropy). Each node
 * compares its tree with one of the others in turn, from the root down:
 *
 * <ol>
 *   <li>After a pause, it sends its root digest to the next node.
 *   <li>For each digest that differs, that node answers with the digests directly below it, or with
 *       the routes of a block.
 *   <li>This node asks for the branches that differ, a few at a time. The comparison ends when none
 *       is left, or no answer arrives.
 * </ol>
 *
 * <p>Nodes with the same contents exchange one digest. Only routes are copied. Auto-admin pushes
 * tables and ranges continuously, and a node that was cut off could bring back removed ones.
 */
final class RouteRepair {
    /** The pause between two comparisons, which is also the timeout for an answer. */
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The most branches in one request. The answer has up to 256 digests and one block for each.
     */
    static final int BRANCHES_MAX = 8;

    /**
     * How many differing branches may wait to be requested. Further ones are left to the next
     * comparison.
     */
    private static final int WAITING_MAX = 16_384;

    private final Address self;
    private final Consumer<Envelope> send;
    private final PartitionTree partitions;
    private final Deque<Bytes> waiting = new ArrayDeque<>();
    private List<NodeId> others = List.of();
    private int turn;
    private long lastCallId;
    private @Nullable Long askedAtNanos;

    RouteRepair(Address self, Consumer<Envelope> send, PartitionTree partitions) {
        this.self = self;
        this.send = send;
        this.partitions = partitions;
        this.turn = Long.hashCode(self.node().low());
    }

    void setNodes(List<ClusterNode> nodes) {
        others =
                NodeList.with(NodeRole.MEMDS, nodes).stream()
                        .map(ClusterNode::node)
                        .filter(node -> !node.equals(self.node()))
                        .toList();
    }

    void tick(long nowNanos) {
        if (!others.isEmpty()
                && (askedAtNanos == null || nowNanos - askedAtNanos >= INTERVAL_NANOS)) {
            turn = Math.floorMod(turn + 1, others.size());
            waiting.clear();
            waiting.add(Bytes.EMPTY);
            ask(Address.memDs(others.get(turn)), nowNanos);
        }
    }

    private void ask(Address other, long nowNanos) {
        List<Branch> branches = new ArrayList<>();
        while (!waiting.isEmpty() && branches.size() < BRANCHES_MAX) {
            Bytes prefix = waiting.removeLast();
            branches.add(new Branch(prefix, partitions.digest(prefix)));
        }
        askedAtNanos = nowNanos;
        send.accept(new Envelope(self, other, new CompareRoutes(++lastCallId, branches)));
    }

    RoutesCompared answer(CompareRoutes request) {
        List<Branch> below = new ArrayList<>();
        List<GroupRoute> routes = new ArrayList<>();
        request.branches().stream()
                .limit(BRANCHES_MAX)
                .filter(this::differs)
                .forEach(branch -> partitions.expand(branch.prefix(), below, routes));
        return new RoutesCompared(request.callId(), below, routes);
    }

    private boolean differs(Branch branch) {
        return !partitions.digest(branch.prefix()).equals(branch.digest());
    }

    void answered(Address other, RoutesCompared answer, long nowNanos) {
        if (answer.callId() != lastCallId) {
            return;
        }
        answer.routes().forEach(route -> partitions.put(route, false));
        for (Branch branch : answer.branches()) {
            if (waiting.size() < WAITING_MAX && differs(branch)) {
                waiting.add(branch.prefix());
            }
        }
        if (!waiting.isEmpty()) {
            ask(other, nowNanos);
        }
    }
}
