package dev.stator.simulator.cluster;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * What the calls of clients cost the processors of some nodes, and what each account has used.
 * Without a model, simulated processors take no time.
 *
 * <p>The costs are not those that the fair queue estimates, so a test also shows that it tolerates
 * an error of estimation. Replication costs followers nothing here.
 */
public final class CostModel {
    private final Set<NodeId> nodes;
    private final int slowdown;

    /** The time used by each account. The map is never iterated. */
    private final Map<Long, Long> usedNanos = new HashMap<>();

    /**
     * @param slowdown the processors are so many times slower than real ones, so that few calls
     *     keep them busy
     */
    public CostModel(Set<NodeId> nodes, int slowdown) {
        this.nodes = nodes;
        this.slowdown = slowdown;
    }

    int slowdown() {
        return slowdown;
    }

    boolean covers(NodeId node) {
        return nodes.contains(node);
    }

    /** Returns the mean nanoseconds that a real shard takes to begin a call. */
    static long toBegin(PartitionRequest<?> request) {
        return switch (request) {
            case PartitionRequest.Write write -> write.condition().isPresent() ? 52_000 : 12_000;
            case PartitionRequest.WriteBatch(var writes) ->
                    writes.stream().mapToLong(CostModel::toBegin).sum();
            case PartitionRequest.Prepare _ -> 15_000;
            case PartitionRequest.Range _ -> 8_000;
            default -> 6_000;
        };
    }

    /** Returns the mean nanoseconds of all that follows, up to this answer. */
    static long toEnd(PartitionResponse response) {
        return switch (response) {
            case PartitionResponse.Written written -> 35_000 + 10L * written.afterSizeBytes();
            case PartitionResponse.BatchAnswered(var answers) ->
                    answers.stream().mapToLong(CostModel::toEnd).sum();
            case PartitionResponse.Got got -> 4_000 + 3L * got.sizeBytes() / 2;
            case PartitionResponse.Page page ->
                    25_000 + 600L * page.evaluatedCount() + 3 * page.evaluatedBytes() / 2;
            default -> 4_000;
        };
    }

    void use(long account, long nanos) {
        usedNanos.merge(account, nanos, Long::sum);
    }

    /** Returns the simulated time that the nodes have spent on the calls of an account. */
    public long usedNanos(long account) {
        return usedNanos.getOrDefault(account, 0L);
    }
}
