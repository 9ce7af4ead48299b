package dev.stator.server.node;

import dev.stator.core.format.ReplicaRecord;
import dev.stator.core.format.ReplicaRecordCodec;
import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.node.StorageShard;
import dev.stator.core.store.StorePosition;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.MembershipMessage;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.NodeRole;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.server.node.ProcessMetrics.NodeStatus;
import dev.stator.server.runtime.ControlRunner;
import dev.stator.server.runtime.EventLoop;
import dev.stator.server.runtime.FreeSpace;
import dev.stator.server.runtime.IndexProgress;
import dev.stator.server.runtime.LoopHost;
import dev.stator.server.runtime.NodePlan;
import dev.stator.server.runtime.RecordLog;
import dev.stator.server.runtime.ShardRunner;
import dev.stator.server.runtime.SpaceKeeper;
import dev.stator.server.runtime.StoreLoop;
import dev.stator.server.runtime.StoreReaders;
import dev.stator.server.runtime.UnkeptLog;
import dev.stator.server.runtime.UsageGauge;
import dev.stator.server.runtime.WalLoop;
import dev.stator.server.transport.Transport;
import dev.stator.storage.changelog.Backlog;
import dev.stator.storage.changelog.ChangeLog;
import dev.stator.storage.identity.RunHistory;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.wal.SharedWal;
import dev.stator.storage.wal.WalRecovery;
import dev.stator.storage.wal.WalVisitor;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node: its shards, WAL and store, MemDS and auto-admin, wired together and to the other nodes
 * by a transport.
 *
 * <p>Threads: one for each shard, one for the WAL, one that writes to the store, one that flushes
 * it, the {@link StoreReaders}, {@link #COPIERS} for snapshots, and one for MemDS and auto-admin,
 * whatever the number of groups; those of shards and of MemDS may be shared with other nodes of the
 * process. A failed fsync, a failed write, or a violated invariant stops this node and no other: it
 * falls silent, and the others carry on.
 */
public final class NodeRuntime implements AutoCloseable, ShardRunner.Node {
    /** The name of the loop of MemDS and auto-admin; all others are shards. */
    static final String CONTROL_LOOP = "control";

    /** Threads that read and write snapshots. */
    private static final int COPIERS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    /** How long a stop in good order waits for each part. */
    private static final long STOP_MILLIS_MAX = 2_000;

    /** How long a node that is about to stop waits for others to lead. */
    private static final long HAND_OVER_MILLIS_MAX = 5_000;

    /** How long a close waits for a node that stops by itself: its store is flushed meanwhile. */
    private static final long FAILED_STOP_MILLIS_MAX = 30_000;

    private final NodePlan plan;
    private final NodeFiles files;
    private final Transport transport;
    private final Consumer<Throwable> onFailure;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean started;

    /** Counted down when the parts have stopped, whoever stopped them. */
    private final CountDownLatch partsStopped = new CountDownLatch(1);

    private final List<ShardRunner> shards = new ArrayList<>();
    private final ControlRunner control;
    private final PartitionStore store;
    private final ChangeLog changes;
    private final Backlog backlog;
    private final Optional<FreeSpace> freeSpace;
    private final boolean hasReplacedDisk;
    private final Optional<SpaceKeeper> spaceKeeper;
    private final StorageEvents events;
    private final RecordLog log;
    private final StoreLoop storeLoop;
    private final StoreReaders readers;
    private final ExecutorService copiers;

    /** The last one that the node had a replica of when it was opened. */
    private long lastGroup = GroupId.SYSTEM.value();

    /**
     * Opens the node's files, recovers what they hold, and starts its threads. Nothing is sent
     * before.
     *
     * @param files closed with the node
     * @param threads which thread runs a loop of that name; loops of several nodes may share one
     * @param onFailure called once if the node stops by itself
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
        this.freeSpace = files.freeSpace();
        this.events = new StorageEvents(shards, freeSpace);
        this.transport = transport;
        this.onFailure = onFailure;
        List<EventLoop> loops = new ArrayList<>();
        for (int i = 0; i < plan.shards(); i++) {
            EventLoop loop = new EventLoop(threads.apply("shard-" + i), this::fail);
            loops.add(loop);
            shards.add(new ShardRunner(this, shardSetup(i), loop));
        }
        files.lastGroupLost()
                .ifPresent(last -> shards.forEach(shard -> shard.logsLostUpTo(new GroupId(last))));
        this.hasReplacedDisk = files.lastGroupLost().isPresent();
        this.store = files.openStore(plan.memory());
        this.changes =
                orClose(
                        () -> files.openChanges(loss -> LOG.error("{}: {}", plan.name(), loss)),
                        store::close);
        this.log = orClose(this::openLog, changes::close, store::close);
        orClose(this::completeFiles, changes::close, store::close, log);
        this.backlog =
                orClose(
                        () ->
                                files.openBacklog(
                                        changes, loss -> LOG.warn("{}: {}", plan.name(), loss)),
                        changes::close,
                        store::close,
                        log);
        this.storeLoop =
                new StoreLoop(
                        plan.name() + "-store",
                        new StoreLoop.Stores(store, changes, backlog, files.room()),
                        StoreLoop.Bounds.of(plan.memory()),
                        events,
                        this::fail);
        this.spaceKeeper = files.spaceKeeper(store, log, plan.memory());
        this.readers =
                new StoreReaders(
                        plan.name(),
                        Runtime.getRuntime().availableProcessors(),
                        plan.memory().readBytes());
        this.copiers =
                Executors.newFixedThreadPool(
                        COPIERS,
                        Thread.ofPlatform().daemon().name(plan.name() + "-copy-", 0).factory());
        this.control =
                new ControlRunner(
                        plan,
                        transport,
                        new EventLoop(threads.apply(CONTROL_LOOP), this::fail),
                        UsageGauge.of(freeSpace, loops),
                        shards);
    }

    private StorageShard.Setup shardSetup(int index) {
        return new StorageShard.Setup(
                plan.self(),
                plan.nodeIds(),
                index,
                files.runs().incarnation(),
                plan.timing(),
                plan.memory().replicationLimits(plan.shards()),
                plan.memory().itemCacheBytes() / plan.shards(),
                StorageShard.COLLECTION_BYTES_MAX);
    }

    private RecordLog openLog() throws IOException {
        if (files.areInMemory()) {
            return new UnkeptLog(plan.shards(), events);
        }
        tellEndsOfFiles();
        SharedWal opened = files.openWal(plan.memory(), new ReplayToShards());
        reportRecovery(opened.recovery());
        return new WalLoop(plan.name() + "-wal", opened, plan.shards(), events, this::fail);
    }

    private interface Opening<T> {
        T open() throws IOException;
    }

    /** Opens one thing more, or closes those that are open already: the node may be tried again. */
    private static <T> T orClose(Opening<T> opening, Closeable... others) throws IOException {
        try {
            return opening.open();
        } catch (IOException | RuntimeException e) {
            for (Closeable other : others) {
                try {
                    other.close();
                } catch (IOException alsoFailed) {
                    e.addSuppressed(alsoFailed);
                }
            }
            throw e;
        }
    }

    private void tellEndsOfFiles() {
        Map<Long, StorePosition> positions = store.appliedPositions();
        Map<Long, Long> keptLsns = changes.lastLsns();
        shards.forEach(shard -> shard.filesEndAt(positions, keptLsns));
    }

    /** Before the change log is given what the WAL has of the rest. */
    private ChangeLog completeFiles() throws IOException {
        files.markInitialized();
        if (!changes.isComplete()) {
            Map<Long, StorePosition> positions = store.appliedPositions();
            shards.forEach(shard -> shard.markLostChanges(positions));
            changes.mend();
            tellEndsOfFiles();
        }
        return changes;
    }

    private void reportRecovery(WalRecovery recovery) {
        recovery.tornTail()
                .ifPresent(tail ->
                        LOG.info(
                                "{}: cut {} bytes of an unfinished write off {}",
                                plan.name(),
                                tail.sizeBytes(),
                                tail.file()));
    }

    /** Starts to take part in the cluster. */
    public void start() {
        if (ended.get()) {
            return; // What the others said of it has stopped it.
        }
        started = true;
        files.room().setWaiting(true);
        log.start();
        storeLoop.start();
        spaceKeeper.ifPresent(keeper -> keeper.start(plan.name() + "-space"));
        control.start();
        Map<Long, StorePosition> positions = store.appliedPositions();
        for (int i = 0; i < shards.size(); i++) {
            Optional<ReplicaDescriptor> system =
                    Optional.of(systemReplica())
                            .filter(replica -> files.hostReplicas() && isMember(replica));
            shards.get(i)
                    .start(positions, i == shardOf(GroupId.SYSTEM) ? system : Optional.empty());
        }
    }

    private boolean isMember(ReplicaDescriptor replica) {
        return replica.members().stream().anyMatch(member -> member.node().equals(plan.self()));
    }

    /** The group of the cluster's own metadata, as it begins: on the first three that store. */
    private ReplicaDescriptor systemReplica() {
        List<Member> members = new ArrayList<>();
        for (ClusterNode founder : NodeList.with(NodeRole.STORAGE, plan.founders())) {
            if (members.size() < SYSTEM_MEMBERS) {
                members.add(new Member(founder.node(), Member.Role.STORAGE));
            }
        }
        return new ReplicaDescriptor(GroupId.SYSTEM, SYSTEM_TABLE, KeyRange.ALL, members);
    }

    private static final int SYSTEM_MEMBERS = 3;
    private static final long STATUS_MILLIS_MAX = 500;
    private static final long SYSTEM_TABLE = 0;

    private int shardOf(GroupId group) {
        return group.shard(shards.size());
    }

    private final class ReplayToShards implements WalVisitor {
        @Override
        public void record(long groupId, boolean reset, byte[] payload) {
            GroupId group = new GroupId(groupId);
            if (ReplicaRecord.Ended.isKey(group)
                    && ReplicaRecordCodec.decode(payload) instanceof ReplicaRecord.Ended ended) {
                ended.groups().ranges().forEach(r -> lastGroup = Math.max(lastGroup, r.last()));
                shards.forEach(shard -> shard.recover(group, payload));
            } else {
                lastGroup = Math.max(lastGroup, groupId);
                shards.get(shardOf(group)).recover(group, payload);
            }
        }

        @Override
        public void forgotten(long groupId) {
            record(groupId, true, ReplicaRecordCodec.encode(new ReplicaRecord.Forgotten()));
        }
    }

    @Override
    public Optional<IndexProgress> indexes() {
        return plan.indexes();
    }

    public NodeId nodeId() {
        return plan.self();
    }

    String name() {
        return plan.name();
    }

    boolean isRunning() {
        return !ended.get();
    }

    /** What it says of itself for metrics; empty if it does not within a while, as when stopped. */
    Optional<NodeStatus> status() {
        return status(ExpiryMetrics::expires);
    }

    private Optional<NodeStatus> status(Predicate<TableDescriptor> needsPartitions) {
        if (ended.get()) {
            return Optional.empty();
        }
        CompletableFuture<List<TableDescriptor>> tables = control.tables(needsPartitions);
        CompletableFuture<Long> questions = control.questions();
        List<CompletableFuture<List<ReplicaStatus>>> told =
                shards.stream().map(ShardRunner::status).toList();
        try {
            List<ReplicaStatus> replicas = new ArrayList<>();
            for (CompletableFuture<List<ReplicaStatus>> shard : told) {
                replicas.addAll(shard.get(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS));
            }
            return Optional.of(
                    new NodeStatus(
                            plan.name(),
                            replicas,
                            tables.get(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS),
                            questions.get(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS),
                            changes.status(),
                            backlog.sizeBytes(),
                            shards.stream().mapToLong(ShardRunner::snapshotBytes).sum(),
                            new MemberMetrics.Node(
                                    plan.self(),
                                    control.usage(),
                                    control.changes(),
                                    hasReplacedDisk)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    /**
     * A message for a role of this node. From any thread. One of a kind that the role does not take
     * is dropped: it may come from anybody who reaches the port, or from a later version.
     */
    public void deliver(Envelope envelope) {
        deliver(envelope, 0);
    }

    /** The same for one that came from another process in so many bytes. */
    void deliver(Envelope envelope, int wireBytes) {
        Address to = envelope.to();
        if (!envelope.message().isFor(to.role()) || bringsReplica(envelope.message())) {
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

    /** Whether the message would have it vote, and nothing of that would outlast its process. */
    private boolean bringsReplica(Message message) {
        return !files.hostReplicas()
                && (message instanceof Message.HostReplica
                        || message instanceof MembershipMessage.JoinGroup);
    }

    /** The cluster has these nodes from now on; from any thread. */
    void know(NodeList nodes) {
        shards.forEach(shard -> shard.know(nodes.nodes()));
        control.know(nodes);
    }

    /** Another node of this process, to which auto-admin speaks, does not run. */
    void stopped(NodeId other) {
        control.stopped(other);
    }

    /**
     * Senders need not know how groups are spread over shards; only what is between shards names
     * one.
     */
    private int shardFor(Envelope envelope) {
        GroupId group = envelope.message().addressee();
        return group != null
                ? shardOf(group)
                : Math.floorMod(envelope.to().instance(), shards.size());
    }

    /** Whether its MemDS knows which tables there are. */
    void askMemDs(Consumer<Boolean> then) {
        control.askMemDs(then);
    }

    /**
     * The last group that another node may have had a replica of: of which this one has or had one,
     * or whose table MemDS knows. Empty where it does not say so in time.
     */
    OptionalLong lastGroupNow() {
        Optional<NodeStatus> status = status(_ -> true);
        if (status.isEmpty()) {
            return OptionalLong.empty();
        }
        LongStream own = status.get().replicas().stream().mapToLong(r -> r.group().value());
        LongStream known =
                status.get().tables().stream()
                        .flatMap(table -> table.allPartitions().stream())
                        .mapToLong(PartitionDescriptor::groupId);
        return LongStream.concat(LongStream.of(lastGroup), LongStream.concat(own, known)).max();
    }

    long refusedCalls() {
        return shards.stream().mapToLong(ShardRunner::refusedCalls).sum();
    }

    /** The last group of which it had a replica when it was opened. */
    long lastGroup() {
        return lastGroup;
    }

    /**
     * Whether its disk was replaced, and it has yet to get replicas that another node has. To be
     * asked before either is started.
     */
    boolean lacksReplicasOf(NodeRuntime other) throws IOException {
        OptionalLong lost = files.lastGroupLost();
        Set<GroupId> own = recoveredGroups();
        return lost.isPresent()
                && other.recoveredGroups().stream()
                        .anyMatch(
                                group -> group.value() <= lost.getAsLong() && !own.contains(group));
    }

    private Set<GroupId> recoveredGroups() {
        Set<GroupId> groups = new TreeSet<>();
        shards.forEach(shard -> groups.addAll(shard.recoveredGroups()));
        return groups;
    }

    /** The latest run of another node that this one has heard of. */
    Optional<RunHistory> lastRunOf(NodeId peer) {
        return files.peerRuns().latest(new UUID(peer.high(), peer.low()));
    }

    /**
     * Another node connects, which must not have forgotten what it voted for. May wait for a disk.
     */
    boolean admit(NodeId peer, RunHistory runs) {
        try {
            return files.peerRuns().admit(Map.of(new UUID(peer.high(), peer.low()), runs));
        } catch (IOException e) {
            fail(e);
            return false;
        }
    }

    /** This node has forgotten what it voted for: it stops, and does not start again. */
    void forgetful(String reason) {
        try {
            files.markForgetful(reason);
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

    /** A feature level is in force. Waits for the disk; a node that does not know it stops. */
    void raise(int level) {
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

    // ---- ShardRunner.Node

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
        return log;
    }

    @Override
    public StoreLoop storeLoop() {
        return storeLoop;
    }

    @Override
    public PartitionStore store() {
        return store;
    }

    @Override
    public Backlog backlog() {
        return backlog;
    }

    @Override
    public ChangeLog changes() {
        return changes;
    }

    @Override
    public StoreReaders readers() {
        return readers;
    }

    @Override
    public long incomingBytesMax() {
        return plan.memory().incomingBytes() / plan.shards();
    }

    @Override
    public ExecutorService copiers() {
        return copiers;
    }

    @Override
    public void systemLeadership(boolean leads, long ballotRound) {
        control.systemLeadership(leads, ballotRound);
    }

    @Override
    public boolean mayLead() {
        return plan.news().mayLead();
    }

    @Override
    public boolean diskIsFull() {
        return freeSpace.isPresent() && freeSpace.get().isLow();
    }

    @Override
    public boolean diskIsExhausted() {
        return freeSpace.isPresent() && !freeSpace.get().hasRoomToFlush();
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

    /** Lets other nodes lead; to be called before the close, where there are others that stay. */
    void handOver() {
        CountDownLatch handedOver = new CountDownLatch(shards.size());
        shards.forEach(shard -> shard.handOver(handedOver::countDown));
        if (started && !ended.get()) {
            isDone(handedOver, HAND_OVER_MILLIS_MAX);
        }
    }

    /** Gives up the leaderships it holds, then stops. Returns when its files are closed. */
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

    private static boolean isTerminated(ExecutorService executor) {
        try {
            return executor.awaitTermination(STOP_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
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
            closeUsers();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What uses the files. */
    private void closeUsers() {
        files.room().setWaiting(false);
        spaceKeeper.ifPresent(SpaceKeeper::close);
        shards.forEach(ShardRunner::close);
        control.close();
        copiers.shutdownNow();
        if (readers.stop(STOP_MILLIS_MAX) && isTerminated(copiers)) {
            shards.forEach(ShardRunner::closeViews);
        } else {
            LOG.warn("node {} still reads its store", plan.name());
        }
        log.close();
        storeLoop.close();
    }
}
