package dev.stator.server.roles.node;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Recipients;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.FileReport;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.server.config.Setting;
import dev.stator.server.monitoring.slow.SlowRequestLog;
import dev.stator.server.network.transport.Transport;
import dev.stator.server.roles.archive.ArchiveAccess;
import dev.stator.server.roles.archive.ArchiverRunner;
import dev.stator.server.roles.archive.NodeArchive;
import dev.stator.server.roles.runtime.ClusterContext;
import dev.stator.server.roles.runtime.ControlRunner;
import dev.stator.server.roles.runtime.EventLoop;
import dev.stator.server.roles.runtime.FileScrub;
import dev.stator.server.roles.runtime.FreeSpace;
import dev.stator.server.roles.runtime.IndexProgress;
import dev.stator.server.roles.runtime.LoopHost;
import dev.stator.server.roles.runtime.NodePlan;
import dev.stator.server.roles.runtime.NodeScrub;
import dev.stator.server.roles.runtime.NodeSpool;
import dev.stator.server.roles.runtime.OwnReplicas;
import dev.stator.server.roles.runtime.ProcessMeter;
import dev.stator.server.roles.runtime.ProvisionedGauge;
import dev.stator.server.roles.runtime.RecordLog;
import dev.stator.server.roles.runtime.ReplicaWalk;
import dev.stator.server.roles.runtime.ScrubArchiveRunner;
import dev.stator.server.roles.runtime.ShardNode;
import dev.stator.server.roles.runtime.ShardRunner;
import dev.stator.server.roles.runtime.StoreLoop;
import dev.stator.server.roles.runtime.StoreReaders;
import dev.stator.server.roles.runtime.UsageGauge;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.vector.VectorCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node: its shards, WAL and store, MemDS and auto-admin, wired together and to the other nodes
 * by a transport.
 *
 * <p>A node has one thread for each shard, one for MemDS and auto-admin, and those of its {@link
 * NodeStorage}, whatever the number of groups. The threads of shards and of MemDS may be shared
 * with other nodes of the process. A failed fsync, a failed write, or a violated invariant stops
 * this node and no other.
 */
public final class NodeRuntime implements AutoCloseable, ShardNode {
    /** The name of the loop of MemDS and auto-admin. All other loops are shards. */
    public static final String CONTROL_LOOP = "control";

    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    /** How long a clean stop waits for the shards to resign. */
    private static final long STOP_MILLIS_MAX = 2_000;

    /** How long a node that is about to stop waits for others to lead. */
    private static final long TRANSFER_MILLIS_MAX = 5_000;

    /** How long a close waits for a failed node, which flushes its store meanwhile. */
    private static final long FAILED_STOP_MILLIS_MAX = 30_000;

    private final NodePlan plan;
    private final NodeFiles files;
    private final Transport transport;
    private final Consumer<Throwable> onFailure;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean started;

    /** Opens when the parts have stopped, after a close or a failure. */
    private final CountDownLatch partsStopped = new CountDownLatch(1);

    private final List<ShardRunner> shards = new ArrayList<>();
    private final ControlRunner control;
    private final NodeStorage.RecoveryStores stores;
    private final NodeStorage storage;
    private final StatusQuery statusQuery;
    private final NodeScrub scrub;
    private final Optional<NodeSpool> spool;
    private final Optional<NodeArchive> archive;
    private final FileScrub fileScrub;
    private final Optional<FreeSpace> freeSpace;
    private final long shardCapacityUnits;

    /**
     * Opens the node's files, recovers their content, and creates its threads. Nothing is sent
     * before {@link #start}.
     *
     * @param files are closed with the node
     * @param threads returns the thread for the loop of a name; loops of several nodes may share
     *     one
     * @param onFailure is called once if the node fails
     */
    public NodeRuntime(
            NodePlan plan,
            NodeFiles files,
            Transport transport,
            Function<String, LoopHost> threads,
            Consumer<Throwable> onFailure)
            throws IOException {
        this.plan = plan;
        this.files = files;
        this.shardCapacityUnits = Math.ceilDiv(plan.capacityUnits(), plan.shards());
        this.freeSpace = files.freeSpace();
        this.transport = transport;
        this.onFailure = onFailure;
        this.scrub =
                new NodeScrub(
                        plan.scrub().sharedBy(plan.shards()),
                        files.evidence(),
                        this::nameOf,
                        ScrubArchiveRunner.of(plan));
        this.spool = plan.archive().filter(_ -> files.hostReplicas()).map(_ -> openSpool());
        this.archive = plan.archive().map(this::openArchive);
        List<EventLoop> loops = new ArrayList<>();
        for (int i = 0; i < plan.shards(); i++) {
            EventLoop loop = new EventLoop(threads.apply("shard-" + i), this::fail);
            loops.add(loop);
            shards.add(new ShardRunner(this, shardSetup(i), loop));
        }
        files.lastGroupLost()
                .ifPresent(last ->
                        shards.forEach(shard -> shard.logged().logsLostUpTo(new GroupId(last))));
        boolean hasReplacedDisk = files.lastGroupLost().isPresent();
        this.stores = NodeStorage.RecoveryStores.open(plan, files, spool, LOG);
        this.storage = new NodeStorage(plan, files, stores, shards, this::fail, LOG);
        this.fileScrub =
                new FileScrub(
                        plan.name(),
                        plan.scrub(),
                        new FileScrub.ScrubbedFiles(
                                files.disk(),
                                NodeFiles.identityFiles(),
                                stores.changes(),
                                stores.store()));
        this.control =
                new ControlRunner(
                        plan,
                        transport,
                        new EventLoop(threads.apply(CONTROL_LOOP), this::fail),
                        UsageGauge.of(freeSpace, loops),
                        new OwnReplicas(
                                plan.self(), shards, fileScrub, files::featureLevel, plan.meter()),
                        archive.map(port -> port));
        this.statusQuery = new StatusQuery(plan, shards, control, storage, hasReplacedDisk);
    }

    private NodeSpool openSpool() {
        return new NodeSpool(
                plan,
                files.spoolDirectory(plan.memory()),
                files.incarnations().name(),
                files::featureLevel,
                shards);
    }

    private NodeArchive openArchive(ArchiveAccess access) {
        ScrubArchiveRunner archiveReader = scrub.archiveReader().orElseThrow();
        return new NodeArchive(
                access,
                new ArchiverRunner(
                        plan.name(),
                        access,
                        plan.memory().archiverBytes(),
                        () -> ShardRunner.clientLoad(shards),
                        plan.clusterContext()::agreedMillis),
                orders -> {
                    spool.ifPresent(own -> own.apply(orders));
                    archiveReader.apply(orders);
                },
                () ->
                        spool.map(NodeSpool::report)
                                .orElse(ArchiveReport.NONE)
                                .with(archiveReader.scrubRequests()));
    }

    /** Returns the node's part in the archive. Any thread may ask it for its report and status. */
    public Optional<NodeArchive> archive() {
        return archive;
    }

    private ShardSetup shardSetup(int index) {
        return new ShardSetup(
                plan.self(),
                plan.nodeIds(),
                index,
                files.incarnations().incarnation(),
                plan.timing(),
                plan.memory().replicationLimits(plan.shards()),
                plan.memory().itemCacheBytes() / plan.shards(),
                ShardSetup.COLLECTION_BYTES_MAX);
    }

    /**
     * Returns whether all shards have opened their replicas. That can take seconds, on a thread
     * that may also be the router's.
     */
    public boolean hasOpenedReplicas() {
        return shards.stream().allMatch(ShardRunner::isStarted);
    }

    /** Starts to take part in the cluster. */
    public void start() {
        if (ended.get()) {
            return; // Another node has refused this one already.
        }
        started = true;
        storage.start();
        control.start();
        fileScrub.start();
        spool.ifPresent(NodeSpool::start);
        Map<Long, StorePosition> positions = stores.store().appliedPositions();
        Optional<ReplicaDescriptor> system =
                files.hostReplicas() ? SystemReplica.of(plan) : Optional.empty();
        for (int i = 0; i < shards.size(); i++) {
            shards.get(i)
                    .start(
                            positions,
                            i == GroupId.SYSTEM.shard(shards.size()) ? system : Optional.empty());
        }
    }

    /** Has the partitions of these tables look for expired items at once. */
    public void onClockMoved(Set<TableId> tables) {
        shards.forEach(shard -> shard.onClockMoved(tables));
    }

    @Override
    public Optional<IndexProgress> indexes() {
        return plan.indexes();
    }

    @Override
    public Optional<NodeScrub> scrub() {
        return Optional.of(scrub);
    }

    @Override
    public Optional<NodeSpool> spool() {
        return spool;
    }

    private String nameOf(NodeId node) {
        return control.changes().name(node);
    }

    /**
     * Returns the scrubs of the node's replicas, or empty if the node has stopped or does not
     * answer in time.
     */
    public Optional<List<ScrubReport>> scrubs() {
        return ended.get() ? Optional.empty() : statusQuery.scrubs();
    }

    public FileReport fileReport() {
        return fileScrub.report();
    }

    public NodeId nodeId() {
        return plan.self();
    }

    /** Returns the highest feature level that the node's configuration allows. */
    public int configuredLevel() {
        return plan.settings().get(Setting.FEATURE_LEVEL);
    }

    public String name() {
        return plan.name();
    }

    /** See {@link ClusterContext#agreedMillis}. */
    public long agreedMillis() {
        return plan.clusterContext().agreedMillis();
    }

    public boolean isRunning() {
        return !ended.get();
    }

    /** Asks each shard how many of its replicas have no leader. */
    public Stream<ReplicaWalk<Boolean>> leaderless(
            Predicate<NodeId> isUnresponsive, Predicate<NodeId> isRelayed) {
        return shards.stream().map(shard -> shard.leaderless(isUnresponsive, isRelayed));
    }

    /** Returns the node's status, or empty if the node has stopped or does not answer in time. */
    public Optional<NodeStatus> status() {
        return ended.get() ? Optional.empty() : statusQuery.status();
    }

    /** Reads this node's MemDS. The result is empty if it does not answer in time. */
    public <T> Optional<T> readMemDs(Function<MemDs, T> read) {
        return ended.get() ? Optional.empty() : statusQuery.readMemDs(read);
    }

    /**
     * Delivers a message to a role of this node, from any thread. A message that the role does not
     * accept is dropped: it may come from any process that reaches the port, or from a later
     * version.
     */
    public void deliver(Envelope envelope) {
        deliver(envelope, 0);
    }

    /** Delivers a message from another process, which took {@code wireBytes} on the connection. */
    public void deliver(Envelope envelope, int wireBytes) {
        Address to = envelope.to();
        if (!Recipients.isFor(envelope.message(), to.role())
                || createsForbiddenReplica(envelope.message())) {
            LOG.warn(
                    "{} drops a message from {} that {} does not take: {}",
                    plan.name(),
                    envelope.from(),
                    to,
                    envelope.message().getClass().getSimpleName());
            return;
        }
        switch (to.role()) {
            case STORAGE -> shards.get(shardFor(envelope)).deliver(envelope, wireBytes);
            case MEMDS -> control.deliverToMemDs(envelope, wireBytes);
            case ADMIN -> control.deliverToAdmin(envelope, wireBytes);
            case ROUTER ->
                    throw new IllegalArgumentException("routers are not part of a node: " + to);
        }
    }

    /** Returns whether the message would create a replica on a node that cannot keep its votes. */
    private boolean createsForbiddenReplica(Message message) {
        return !files.hostReplicas()
                && (message instanceof Message.HostReplica
                        || message instanceof MembershipMessage.JoinGroup);
    }

    /** Passes a new list of nodes to the roles. Any thread may call it. */
    public void setNodes(NodeList nodes) {
        shards.forEach(shard -> shard.setNodes(nodes.nodes()));
        control.setNodes(nodes);
    }

    /** Notifies auto-admin that another node of this process has stopped. */
    void stopped(NodeId other) {
        control.stopped(other);
    }

    /**
     * Returns the shard for a message. Senders need not know how groups are spread over shards:
     * only messages between shards name one.
     */
    private int shardFor(Envelope envelope) {
        GroupId group = Recipients.groupOf(envelope.message());
        return group != null
                ? group.shard(shards.size())
                : Math.floorMod(envelope.to().instance(), shards.size());
    }

    /** Reports to the callback whether this node's MemDS knows which tables exist. */
    public void probeMemDs(Consumer<Boolean> then) {
        control.probeMemDs(then);
    }

    /**
     * Returns the highest group id of which another node may have had a replica. It covers this
     * node's present and former replicas and the tables in MemDS. The result is empty if the node
     * does not answer in time.
     */
    public OptionalLong lastGroupNow() {
        return ended.get() ? OptionalLong.empty() : statusQuery.lastGroup();
    }

    public long refusedCalls() {
        return shards.stream().mapToLong(ShardRunner::refusedCalls).sum();
    }

    /** Returns the highest group id in the node's log at the time when it was opened. */
    public long lastGroup() {
        return storage.lastGroup();
    }

    /** Returns the latest known incarnation of another node. */
    public Optional<IncarnationHistory> lastIncarnationOf(NodeId peer) {
        return files.peerIncarnations().latest(new UUID(peer.high(), peer.low()));
    }

    /**
     * Records the incarnations of a connecting node. Returns false if that node runs on a stale
     * copy of its directory, and so may have forgotten votes. It waits for a sync, but not for disk
     * space.
     *
     * @throws IOException if the incarnations could not be recorded, which implies nothing about
     *     the other node
     */
    public boolean admit(NodeId peer, IncarnationHistory incarnations) throws IOException {
        try {
            return files.peerIncarnations()
                    .admit(Map.of(new UUID(peer.high(), peer.low()), incarnations));
        } catch (IOException e) {
            if (!files.diskFullRetry().isDiskFull(e)) {
                fail(e);
            }
            throw e;
        }
    }

    /** Stops this node for good, because its directory is a stale copy and may lack votes. */
    public void onStaleCopy(String reason) {
        try {
            files.markStaleCopy(reason);
        } catch (IOException e) {
            LOG.error("{}: {}", plan.name(), e.toString());
        }
        stop(
                new RefusedException(reason),
                () -> LOG.error("node {} stops: {}", plan.name(), reason));
    }

    @Override
    public int featureLevel() {
        return files.featureLevel();
    }

    /**
     * Records the feature level in force, and waits for a sync. An unknown level stops the node.
     */
    public void raise(int level) {
        if (ended.get()) {
            return;
        }
        if (level > FeatureLevel.HIGHEST) {
            String reason =
                    "the cluster uses feature level "
                            + level
                            + ", and this version of Stator knows "
                            + FeatureLevel.HIGHEST
                            + " at most: start the version that the other nodes run";
            stop(
                    new RefusedException(reason),
                    () -> LOG.error("node {} stops: {}", plan.name(), reason));
            return;
        }
        try {
            files.raise(level);
        } catch (IOException e) {
            if (!ended.get()) {
                fail(e);
            }
        }
    }

    // ---- ShardNode

    @Override
    public void send(Envelope envelope) {
        if (!ended.get()) {
            transport.send(envelope);
        }
    }

    @Override
    public void sendAll(List<Envelope> envelopes) {
        if (!ended.get()) {
            transport.sendAll(envelopes);
        }
    }

    @Override
    public RecordLog log() {
        return storage.log();
    }

    @Override
    public StoreLoop storeLoop() {
        return storage.storeLoop();
    }

    @Override
    public PartitionStore store() {
        return stores.store();
    }

    @Override
    public Backlog backlog() {
        return storage.backlog();
    }

    @Override
    public ChangeLog changes() {
        return stores.changes();
    }

    @Override
    public StoreReaders readers() {
        return storage.readers();
    }

    @Override
    public VectorCache vectors() {
        return plan.vectors();
    }

    @Override
    public long incomingBytesMax() {
        return plan.memory().incomingBytes() / plan.shards();
    }

    @Override
    public ExecutorService copiers() {
        return storage.copiers();
    }

    @Override
    public void systemLeadership(boolean leads, long ballotRound) {
        control.systemLeadership(leads, ballotRound);
    }

    @Override
    public Throttling throttling() {
        return plan.throttling().get();
    }

    @Override
    public long timedCallNanos() {
        return SlowRequestLog.callThresholdNanos(plan.settings());
    }

    @Override
    public long shardCapacityUnits() {
        return shardCapacityUnits;
    }

    /** Returns the mean time of the clients' calls since it was last taken, or zero. */
    public long takeCallNanos() {
        return Math.round(
                shards.stream()
                        .mapToLong(ShardRunner::takeCallNanos)
                        .filter(nanos -> nanos > 0)
                        .average()
                        .orElse(0));
    }

    /** See {@link RecordLog#takeSyncNanos}. A full disk is not written to only to time it. */
    public long takeSyncNanos() {
        return diskIsFull() ? 0 : log().takeSyncNanos();
    }

    public ProvisionedGauge provisioned() {
        return control.provisioned();
    }

    public ProcessMeter meter() {
        return plan.meter();
    }

    @Override
    public void itemExpired(TableId table) {
        plan.meter().itemExpired(table);
    }

    @Override
    public ClusterContext clusterContext() {
        return plan.clusterContext();
    }

    @Override
    public boolean diskIsFull() {
        return freeSpace.isPresent() && freeSpace.get().isLow();
    }

    @Override
    public boolean diskIsExhausted() {
        return freeSpace.isPresent() && !freeSpace.get().hasSpaceToFlush();
    }

    @Override
    public void fail(Throwable cause) {
        stop(cause, () -> LOG.error("node {} stops: {}", plan.name(), cause, cause));
    }

    private void stop(Throwable cause, Runnable log) {
        if (ended.compareAndSet(false, true)) {
            log.run();
            onFailure.accept(cause);
            Thread.ofPlatform().name(plan.name() + "-stop").start(this::stopParts);
        }
    }

    /**
     * Transfers all leaderships to other nodes. Call it before the close if other nodes keep
     * running.
     */
    public void transferLeaderships() {
        CountDownLatch transferred = new CountDownLatch(shards.size());
        shards.forEach(shard -> shard.transferLeaderships(transferred::countDown));
        if (started && !ended.get()) {
            isDone(transferred, TRANSFER_MILLIS_MAX);
        }
    }

    /** Gives up the node's leaderships, then stops it. Returns when its files are closed. */
    @Override
    public void close() {
        CountDownLatch resigned = new CountDownLatch(shards.size());
        shards.forEach(shard -> shard.resignAll(resigned::countDown));
        if (started && !ended.get() && !isDone(resigned, STOP_MILLIS_MAX)) {
            LOG.warn("node {} stops without having given up its leaderships", plan.name());
        }
        if (ended.compareAndSet(false, true)) {
            stopParts();
        } else if (!isDone(partsStopped, FAILED_STOP_MILLIS_MAX)) {
            LOG.warn("node {} has failed and not stopped in time", plan.name());
        }
    }

    private static boolean isDone(CountDownLatch latch, long millisMax) {
        try {
            return latch.await(millisMax, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void stopParts() {
        try {
            closeParts();
        } finally {
            partsStopped.countDown();
        }
    }

    private void closeParts() {
        try (files) {
            closeFileUsers();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops all parts that use the files. */
    private void closeFileUsers() {
        storage.stopWaitingForSpace();
        shards.forEach(ShardRunner::close);
        control.close();
        archive.ifPresent(NodeArchive::close);
        fileScrub.close();
        scrub.archiveReader().ifPresent(ScrubArchiveRunner::close);
        storage.close();
        spool.ifPresent(NodeSpool::close);
    }
}
