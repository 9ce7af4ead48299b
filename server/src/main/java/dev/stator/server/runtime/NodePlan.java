package dev.stator.server.runtime;

import dev.stator.core.node.port.ScrubLimits;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.ThrottlingMode;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.server.archive.ArchiveAccess;
import dev.stator.server.memory.MemoryBudget;
import java.util.List;
import java.util.Optional;

/**
 * What a node is started with.
 *
 * @param name for people
 * @param founders the nodes that the cluster began with, in an order that all nodes share
 * @param shards the same number on all nodes
 * @param indexes shared by all nodes of a cluster that is in one process
 * @param archive empty in a cluster without the setting
 */
public record NodePlan(
        String name,
        NodeId self,
        List<ClusterNode> founders,
        int shards,
        Timing timing,
        RouterCaches caches,
        Optional<IndexProgress> indexes,
        ClusterNews news,
        MemoryBudget memory,
        ScrubLimits scrub,
        Optional<ArchiveAccess> archive,
        JobPorts jobs,
        KnownThrottling throttling,
        ProcessMeter meter) {

    public NodePlan {
        founders = List.copyOf(founders);
    }

    /** In a cluster of several processes. */
    public NodePlan(
            String name,
            NodeId self,
            List<ClusterNode> founders,
            int shards,
            Timing timing,
            RouterCaches caches,
            MemoryBudget memory) {
        this(
                name,
                self,
                founders,
                shards,
                timing,
                caches,
                Optional.empty(),
                ClusterNews.NONE,
                memory,
                ScrubLimits.DEFAULT,
                Optional.empty(),
                JobPorts.NONE,
                new KnownThrottling(ThrottlingMode.OFF),
                new ProcessMeter(List.of()));
    }

    public NodePlan with(ClusterNews others) {
        return new NodePlan(
                name,
                self,
                founders,
                shards,
                timing,
                caches,
                indexes,
                others,
                memory,
                scrub,
                archive,
                jobs,
                throttling,
                meter);
    }

    public NodePlan with(ScrubLimits limits) {
        return new NodePlan(
                name,
                self,
                founders,
                shards,
                timing,
                caches,
                indexes,
                news,
                memory,
                limits,
                archive,
                jobs,
                throttling,
                meter);
    }

    public NodePlan with(KnownThrottling known, ProcessMeter counts) {
        return new NodePlan(
                name, self, founders, shards, timing, caches, indexes, news, memory, scrub, archive,
                jobs, known, counts);
    }

    public NodePlan withArchive(Optional<ArchiveAccess> access, JobPorts port) {
        return new NodePlan(
                name,
                self,
                founders,
                shards,
                timing,
                caches,
                indexes,
                news,
                memory,
                scrub,
                access,
                port,
                throttling,
                meter);
    }

    /**
     * In one process a table begins the same on every machine: the tests of its users see its
     * partitions as the shards of its stream.
     */
    int shardsOfEachTable() {
        return indexes.isPresent() ? 1 : shards;
    }

    public List<NodeId> nodeIds() {
        return founders.stream().map(ClusterNode::node).toList();
    }
}
