package dev.stator.server.startup.embedded;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.roles.archive.ProcessArchive;
import dev.stator.server.roles.node.LocalTransport;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.runtime.AccountClocks;
import dev.stator.server.roles.runtime.ClusterContext;
import dev.stator.server.roles.runtime.FreeSpace;
import dev.stator.server.roles.runtime.IndexProgress;
import dev.stator.server.roles.runtime.JobPorts;
import dev.stator.server.roles.runtime.KnownThrottling;
import dev.stator.server.roles.runtime.LoopHost;
import dev.stator.server.roles.runtime.NodePlan;
import dev.stator.server.roles.runtime.ProcessMeter;
import dev.stator.server.roles.runtime.RouterCaches;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.embedded.ParallelOpen.OpenResult;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.storageengine.disk.DirectoryLockedException;
import dev.stator.storageengine.disk.DiskSpace;
import dev.stator.storageengine.store.SharedVectorCache;
import dev.stator.storagenode.partition.MemoryState;
import dev.stator.storagenode.vector.VectorCache;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes of an embedded cluster. If one fails, the others keep running. A node that failed on a
 * full disk restarts when there is free space: its directory is intact, and the other nodes have
 * what it missed.
 */
final class EmbeddedNodes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNodes.class);

    private static final long SPACE_POLL_MILLIS = 500;
    private static final long RAISE_LEVEL_SECONDS = 10;

    /**
     * The resources that the nodes share.
     *
     * @param threads run the loops of the nodes, which are assigned round-robin
     * @param shards the number of shards of each node
     */
    record SharedResources(
            LocalTransport transport,
            RouterCaches caches,
            IndexProgress indexes,
            AccountClocks clocks,
            List<? extends LoopHost> threads,
            int shards,
            MemoryBudget memory,
            Supplier<MemoryState> memoryState,
            Settings settings,
            ProcessArchive archive,
            JobPorts jobs,
            KnownThrottling throttling,
            ProcessMeter meter) {}

    private final ZoneDirectories zones;
    private final InitialCluster initialCluster;
    private final SharedResources shared;
    private final VectorCache vectors;
    private final Consumer<String> allStopped;

    /** The running and the stopped nodes. A restarted node replaces its predecessor. */
    private final List<NodeRuntime> nodes = new CopyOnWriteArrayList<>();

    private final List<Thread> restarts = new ArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CountDownLatch levelRaised = new CountDownLatch(1);
    private final ClusterContext clusterContext;
    private int permanentlyStopped;

    /**
     * Creates the set without opening any node.
     *
     * @param allStopped receives the reason when the last node has stopped permanently
     */
    EmbeddedNodes(
            ZoneDirectories zones,
            InitialCluster initialCluster,
            SharedResources shared,
            Consumer<String> allStopped) {
        this.zones = zones;
        this.initialCluster = initialCluster;
        this.shared = shared;
        this.vectors = SharedVectorCache.soft(shared.memory().vectorCacheBytes());
        this.allStopped = allStopped;
        this.clusterContext =
                new ClusterContext.OfOneProcess(
                        level -> {
                            if (level == FeatureLevel.HIGHEST) {
                                levelRaised.countDown();
                            }
                        },
                        Optional.of(
                                        new ClusterContext.Memory(
                                                shared.memoryState(), this::freeStreams))
                                .filter(_ -> zones.isInMemory()),
                        Optional.of(shared.clocks()));
    }

    private void freeStreams(TableDescriptor table) {
        for (PartitionDescriptor partition : table.allPartitions()) {
            nodes.forEach(node -> node.changes().release(new GroupId(partition.groupId())));
        }
    }

    /** Returns a live view of the nodes, which reflects restarts. */
    List<NodeRuntime> all() {
        return nodes;
    }

    void start() throws StartException, InterruptedException {
        List<InitialCluster.InitialNode> members =
                initialCluster.members().stream()
                        .filter(member -> zones.files().containsKey(member.name()))
                        .toList();
        Map<InitialCluster.InitialNode, IOException> failures = new LinkedHashMap<>();
        ParallelOpen.open(members, member -> open(member, filesOf(member)))
                .forEach((member, outcome) -> {
                    switch (outcome) {
                        case OpenResult.Opened<NodeRuntime>(var node) -> nodes.add(node);
                        case OpenResult.Failed<NodeRuntime>(var cause) ->
                                failures.put(member, cause);
                    }
                });
        for (Map.Entry<InitialCluster.InitialNode, IOException> failure : failures.entrySet()) {
            String zone = failure.getKey().name();
            if (!StartFailures.isDamage(failure.getValue())) {
                throw StartFailures.ofDirectory(zones.directory(zone), failure.getValue());
            }
            zones.markLost(zone, String.valueOf(failure.getValue().getMessage()));
        }
        for (InitialCluster.InitialNode member : initialCluster.members()) {
            if (zones.awaitsRebuild(member.name())) {
                rebuild(member);
            }
        }
        nodes.forEach(shared.transport()::add);
        nodes.forEach(NodeRuntime::start);
    }

    /**
     * Waits until the system group has stored the newest feature level, so that the first request
     * finds every feature. A cluster that cannot write starts all the same.
     */
    void awaitLevel() throws InterruptedException {
        if (!levelRaised.await(RAISE_LEVEL_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("feature level {} is not confirmed yet", FeatureLevel.HIGHEST);
        }
    }

    /**
     * Restores the identity of a member with an emptied directory from what the other nodes know.
     */
    private void rebuild(InitialCluster.InitialNode member) throws StartException {
        try {
            long lastGroup = nodes.stream().mapToLong(NodeRuntime::lastGroup).max().orElseThrow();
            IncarnationHistory lastIncarnation =
                    nodes.stream()
                            .flatMap(other -> other.lastIncarnationOf(member.node()).stream())
                            .max(Comparator.comparingLong(IncarnationHistory::incarnation))
                            .orElseThrow(() -> new IOException("no other zone knows it"));
            NodeFiles files =
                    zones.beginRebuild(member, initialCluster, lastIncarnation, lastGroup);
            for (NodeRuntime other : nodes) {
                if (!other.admit(member.node(), files.incarnations())) {
                    throw new IOException(other.name() + " has seen a later start of it");
                }
            }
            NodeRuntime node = open(member, files);
            nodes.add(node);
            zones.markRebuilding(member.name());
        } catch (IOException e) {
            zones.markLost(member.name(), String.valueOf(e.getMessage()));
        }
    }

    private NodeFiles filesOf(InitialCluster.InitialNode member) {
        return Objects.requireNonNull(zones.files().get(member.name()));
    }

    private NodeRuntime open(InitialCluster.InitialNode member, NodeFiles files)
            throws IOException {
        List<ClusterNode> cluster = initialCluster.nodes();
        // MemDS and auto-admin come last, and so share the thread of the first shard.
        int first = initialCluster.members().indexOf(member) * shared.shards();
        Iterator<? extends LoopHost> threads =
                IntStream.rangeClosed(0, shared.shards())
                        .mapToObj(loop ->
                                shared.threads()
                                        .get(
                                                (first + loop % shared.shards())
                                                        % shared.threads().size()))
                        .iterator();
        NodePlan plan =
                new NodePlan(
                        "node-" + member.name(),
                        member.node(),
                        cluster,
                        shared.shards(),
                        Timing.DEFAULT,
                        shared.caches(),
                        Optional.of(shared.indexes()),
                        clusterContext,
                        shared.memory(),
                        shared.settings(),
                        Optional.of(shared.archive().accessOf(initialCluster.clusterId())),
                        shared.jobs(),
                        shared.throttling(),
                        shared.meter(),
                        vectors);
        // All nodes are of one version, so the newest level is in force from the start.
        files.raise(FeatureLevel.HIGHEST);
        return new NodeRuntime(
                plan,
                files,
                shared.transport(),
                _ -> threads.next(),
                cause -> onNodeFailed(member, cause));
    }

    /** Handles the failure of a node. It runs on a thread of that node. */
    private synchronized void onNodeFailed(InitialCluster.InitialNode member, Throwable cause) {
        shared.transport().remove(member.node());
        if (isClosing()) {
            return;
        }
        if (DiskSpace.isExhaustedBy(cause)) {
            LOG.error(
                    "the node of zone {} has stopped until its disk has free space", member.zone());
            restarts.add(
                    Thread.ofPlatform()
                            .daemon()
                            .name("node-" + member.name() + "-restart")
                            .start(() -> restart(member)));
        } else {
            stayStopped(member, cause);
        }
    }

    private boolean isClosing() {
        return closing.getCount() == 0;
    }

    private synchronized void stayStopped(InitialCluster.InitialNode member, Throwable cause) {
        permanentlyStopped++;
        LOG.error(
                "the node of zone {} has stopped; {} of {} continue",
                member.zone(),
                nodes.size() - permanentlyStopped,
                nodes.size());
        if (permanentlyStopped == nodes.size()) {
            allStopped.accept("all nodes have stopped, the last one because of " + cause);
        }
    }

    private void restart(InitialCluster.InitialNode member) {
        NodeRuntime before =
                nodes.stream()
                        .filter(node -> node.nodeId().equals(member.node()))
                        .findFirst()
                        .orElseThrow();
        before.close(); // The call waits until the node's files are closed.
        FreeSpace space = FreeSpace.of(zones.directory(member.name()));
        boolean isOver = false;
        while (!isOver && !awaitClosing()) {
            try {
                if (!space.isLow()) {
                    replace(before, member);
                    isOver = true;
                }
            } catch (IOException | RuntimeException e) {
                if (!isTransient(e) && !isClosing()) {
                    stayStopped(member, e);
                    isOver = true;
                }
            }
        }
    }

    /** Returns whether a failed restart may succeed later. */
    static boolean isTransient(Exception failure) {
        // The node's predecessor may not have closed the directory yet.
        return failure instanceof DirectoryLockedException || DiskSpace.isExhaustedBy(failure);
    }

    /** Waits for one polling interval, and returns whether the cluster is closing. */
    private boolean awaitClosing() {
        try {
            return closing.await(SPACE_POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void replace(NodeRuntime before, InitialCluster.InitialNode member) throws IOException {
        NodeFiles files = NodeFiles.open(zones.directory(member.name()));
        NodeRuntime node;
        try {
            for (NodeRuntime other : nodes) {
                // The other nodes record the incarnation, as at any start, to detect a stale copy
                // later.
                if (other.isRunning() && !other.admit(member.node(), files.incarnations())) {
                    throw new IOException(other.name() + " has seen a later start of it");
                }
            }
            node = open(member, files);
        } catch (IOException | RuntimeException e) {
            ZoneDirectories.closeQuietly(files);
            throw e;
        }
        if (begin(node, before)) {
            LOG.warn("the node of zone {} runs again", member.zone());
        } else {
            node.close();
        }
    }

    /** Starts a node in place of its predecessor. Returns false if the cluster is closing. */
    private synchronized boolean begin(NodeRuntime node, NodeRuntime before) {
        if (isClosing()) {
            return false;
        }
        Invariants.check(
                !before.isRunning() && before.nodeId().equals(node.nodeId()),
                "a node is to replace one that runs, or that has another identity",
                before.nodeId(),
                node.nodeId());
        nodes.set(nodes.indexOf(before), node);
        shared.transport().add(node);
        node.start();
        return true;
    }

    @Override
    public void close() {
        List<Thread> ending;
        synchronized (this) {
            closing.countDown();
            ending = List.copyOf(restarts);
        }
        nodes.forEach(NodeRuntime::close);
        for (Thread restart : ending) {
            restart.interrupt(); // It may wait for free space.
            awaitEnd(restart); // The restart may have opened a directory again.
        }
        Set<NodeId> nodeIds = nodes.stream().map(NodeRuntime::nodeId).collect(Collectors.toSet());
        zones.files().values().stream()
                .filter(files -> !nodeIds.contains(files.nodeId()))
                .forEach(ZoneDirectories::closeQuietly);
    }

    private static void awaitEnd(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
