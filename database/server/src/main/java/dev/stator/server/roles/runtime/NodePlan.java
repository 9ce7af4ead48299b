package dev.stator.server.roles.runtime;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.roles.archive.ArchiveAccess;
import dev.stator.storageengine.store.SharedVectorCache;
import dev.stator.storagenode.shard.port.ScrubLimits;
import dev.stator.storagenode.shard.port.SplitLimits;
import dev.stator.storagenode.vector.VectorCache;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What a node is started with.
 *
 * @param name the display name
 * @param initialNodes the nodes that the cluster began with, in an order that all nodes share
 * @param shards the same number on all nodes
 * @param indexes shared by all nodes of a cluster that is in one process
 * @param archive empty in a cluster without the setting
 */
public record NodePlan(
        String name,
        NodeId self,
        List<ClusterNode> initialNodes,
        int shards,
        Timing timing,
        RouterCaches caches,
        Optional<IndexProgress> indexes,
        ClusterContext clusterContext,
        MemoryBudget memory,
        Settings settings,
        Optional<ArchiveAccess> archive,
        JobPorts jobs,
        KnownThrottling throttling,
        ProcessMeter meter,
        VectorCache vectors) {

    /** Somewhat less than one shard has served in the benchmarks. */
    private static final int SHARD_CAPACITY_UNITS = 20_000;

    public NodePlan {
        initialNodes = List.copyOf(initialNodes);
    }

    /**
     * Creates the plan of a standalone node: it has the default settings, and no archive or jobs.
     */
    public NodePlan(
            String name,
            NodeId self,
            List<ClusterNode> initialNodes,
            int shards,
            Timing timing,
            RouterCaches caches,
            MemoryBudget memory) {
        this(
                name,
                self,
                initialNodes,
                shards,
                timing,
                caches,
                Optional.empty(),
                ClusterContext.NONE,
                memory,
                Settings.NONE,
                Optional.empty(),
                JobPorts.NONE,
                new KnownThrottling(ThrottlingMode.OFF),
                new ProcessMeter(List.of(), memory.tableHistoryBytes()),
                SharedVectorCache.soft(memory.vectorCacheBytes()));
    }

    public ScrubLimits scrub() {
        return new ScrubLimits(
                settings.get(Setting.SCRUB_PERIOD).toMillis(),
                (long) settings.get(Setting.SCRUB_RATE_MIB) << 20,
                ScrubLimits.DEFAULT.rangeBytes());
    }

    /** Returns the read units a second that the node can serve. A write unit counts as three. */
    public long capacityUnits() {
        return settings.get(Setting.NODE_CAPACITY).orElse(SHARD_CAPACITY_UNITS * shards);
    }

    static SplitLimits splitLimits() {
        return new SplitLimits(
                JavaProperty.SPLIT_SIZE_BYTES.number(),
                JavaProperty.SPLIT_WRITES_PER_SECOND.number(),
                TimeUnit.MILLISECONDS.toNanos(JavaProperty.SPLIT_WINDOW_MILLIS.number()));
    }

    /**
     * Returns the number of shards over which a new table is spread. In the embedded cluster it is
     * one on every machine, because users' tests see a table's partitions as its stream shards.
     */
    int shardsOfEachTable() {
        return indexes.isPresent() ? 1 : shards;
    }

    public List<NodeId> nodeIds() {
        return initialNodes.stream().map(ClusterNode::node).toList();
    }
}
