package dev.stator.server.roles.runtime;

import dev.stator.archive.spool.Uploader;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.ClientCalls;
import dev.stator.protocol.admission.ClientCalls.Arrival;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.items.Waiter;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubOrder;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.server.network.transport.Transport;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.changelog.ChangeVisitor;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storageengine.store.StoreView;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.ReplicaStatus;
import dev.stator.storagenode.shard.StorageShard;
import dev.stator.storagenode.shard.port.HealingPort;
import dev.stator.storagenode.shard.port.IncomingFile;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.port.SplitLimits;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.recovery.LoggedReplicas;
import dev.stator.storagenode.shard.spool.Bases;
import dev.stator.storagenode.shard.spool.Marks;
import dev.stator.storagenode.vector.VectorCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one shard of a storage node: its loop, and the way of its effects to network, WAL and store.
 */
public final class ShardRunner implements ShardPort, EventLoop.Owner, Uploader.Shard {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRunner.class);

    /** Its lane and account in the {@link ScanLanes}; no key of the store begins like it. */
    private static final long CHANGE_LOG_LANE = Long.MAX_VALUE;

    /** What a shard shares with the rest of its node. */
    public interface Node extends Transport {
        RecordLog log();

        StoreLoop storeLoop();

        PartitionStore store();

        ChangeLog changes();

        Backlog backlog();

        /** Where reads of the store are made. */
        StoreReaders readers();

        VectorCache vectors();

        /** Where snapshots are read and written, so that no read of a client waits for them. */
        Executor copiers();

        int featureLevel();

        /** The bytes of the messages of other processes that may wait for one shard. */
        long incomingBytesMax();

        void systemLeadership(boolean leads, long ballotRound);

        /** Of all indexes, where all nodes are in this process. */
        Optional<IndexProgress> indexes();

        /** Returns empty if the node has no scrub. */
        Optional<NodeScrub> scrub();

        /** Returns empty if the node has no archive. */
        Optional<NodeSpool> spool();

        boolean diskIsFull();

        boolean diskIsExhausted();

        Throttling throttling();

        void itemExpired(TableId table);

        ClusterNews news();

        void fail(Throwable cause);
    }

    private final Node node;
    private final ShardSetup setup;
    private final EventLoop loop;
    private volatile boolean isStarted;
    private volatile long logBytes;
    private volatile long snapshotBytes;
    private volatile double clientLoad;
    private final StorageShard shard;
    private final ShardGets gets;
    private final ShardScans scans;
    private final Optional<ShardScrub> scrub;
    private final ShardCalls clientCalls;
    private final SplitLimits splitLimits = NodePlan.splitLimits();

    /** Of the present batch of tasks. Owned by the loop. */
    private final List<Envelope> unsent = new ArrayList<>();

    /** Waits for others to lead; null where this shard is to stay. Owned by the loop. */
    private @Nullable Runnable handedOver;

    public ShardRunner(Node node, ShardSetup setup, EventLoop loop) {
        this.node = node;
        this.setup = setup;
        this.loop = loop;
        // Calls take half of the bytes at most, so they never have a message of replication
        // dropped.
        this.clientCalls = new ShardCalls(node.incomingBytesMax() / 2, this::take, this::send);
        loop.runLast(clientCalls);
        this.gets = new ShardGets(node::store, node::readers, loop, node::fail);
        this.scans = new ShardScans(node::store, node::readers, loop, node::fail);
        this.scrub =
                node.scrub().map(shared -> new ShardScrub(node, shared, this::resume, this::copy));
        this.shard = new StorageShard(setup, this, loop.nowNanos());
    }

    // ---- Before the loop runs, by the thread that starts the node

    /** What the logs of its replicas hold, as it was not long ago. By any thread. */
    public long logBytes() {
        return logBytes;
    }

    public boolean isStarted() {
        return isStarted;
    }

    /** See {@link StorageShard#snapshotBytes}; by any thread. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /** Returns the object that takes the records of the WAL before the shard starts. */
    public LoggedReplicas logged() {
        return shard.logged();
    }

    public void start(
            Map<Long, StorePosition> positions, Optional<ReplicaDescriptor> systemReplica) {
        loop.start(this);
        loop.execute(() -> {
            shard.start(positions, loop.nowNanos());
            systemReplica.ifPresent(shard::host);
        });
    }

    // ---- Events, from any thread

    /**
     * Heartbeats do not wait: all groups between two nodes would lose their leases. Where too much
     * waits, a call is refused and another message is lost.
     *
     * @param wireBytes see {@link EventLoop#offer}
     */
    public void deliver(Envelope envelope, int wireBytes) {
        if (envelope.message() instanceof MetadataMessage.GroupsEnded
                && node.featureLevel() < FeatureLevel.GROUPS_END) {
            return; // It comes again; the directory is to have the level before the WAL has this.
        }
        if (envelope.message() instanceof Message.BetweenNodes) {
            loop.executeFirst(() -> take(envelope));
        } else if (envelope.message() instanceof Message.PartitionCall call) {
            Arrival arrival = new Arrival(envelope, call, wireBytes, System.nanoTime());
            if (!(call.hasDeadline() ? offer(arrival) : offer(envelope, wireBytes))) {
                node.send(arrival.refusal(ClientCalls.TOO_BUSY));
            }
        } else {
            var _ = offer(envelope, wireBytes);
        }
    }

    private boolean offer(Arrival call) {
        boolean isTaken =
                (call.wireBytes() == 0 || loop.offeredBytes() < bytesBesideCalls())
                        && clientCalls.offer(call);
        loop.wake();
        return isTaken;
    }

    private boolean offer(Envelope envelope, int wireBytes) {
        return loop.offer(() -> take(envelope), wireBytes, bytesBesideCalls());
    }

    private long bytesBesideCalls() {
        return node.incomingBytesMax() - clientCalls.bytes();
    }

    /** Returns the highest {@link StorageShard#clientLoad} at the last ticks; by any thread. */
    public static double clientLoad(List<ShardRunner> shards) {
        return shards.stream().mapToDouble(each -> each.clientLoad).max().orElse(0);
    }

    /** Returns how many calls of clients were refused for their waiting time; by any thread. */
    public long refusedCalls() {
        return clientCalls.refused();
    }

    private void take(Envelope envelope) {
        if (envelope.message() instanceof Message.Bundle(var messages)) {
            for (Message message : messages) {
                shard.onMessage(
                        new Envelope(envelope.from(), envelope.to(), message), loop.nowNanos());
            }
        } else {
            shard.onMessage(envelope, loop.nowNanos());
        }
    }

    public void know(List<ClusterNode> nodes) {
        loop.execute(() -> shard.onNodes(nodes));
    }

    public void onLogSynced(long records) {
        loop.execute(() -> shard.onLogSynced(records, loop.nowNanos()));
    }

    public void onApplied(Map<GroupId, Long> lsns) {
        loop.execute(() ->
                lsns.forEach((group, lsn) -> shard.onStoreApplied(group, lsn, loop.nowNanos())));
    }

    /**
     * Queues all slices at once: heartbeats pass between them, and no later news of the store does.
     */
    public void onFlushed(Map<Long, Long> lsns) {
        var each = lsns.entrySet().iterator();
        while (each.hasNext()) {
            Map<Long, Long> slice = new LinkedHashMap<>();
            while (each.hasNext() && slice.size() < ReplicaWalk.SLICE_GROUPS) {
                var next = each.next();
                slice.put(next.getKey(), next.getValue());
            }
            // Asked here, since the shard may have given the change log old entries meanwhile.
            loop.execute(() -> shard.onPartFlushed(node.changes().covered(slice), loop.nowNanos()));
        }
        loop.execute(() -> shard.onStoreFlushed(Map.of(), loop.nowNanos()));
    }

    public void checkpoint(GroupId group) {
        loop.execute(() -> shard.checkpoint(group, loop.nowNanos()));
    }

    /**
     * Gives up all leaderships, so that others need not wait for leases to end; returns when that
     * is said.
     */
    public void resignAll(Runnable then) {
        loop.execute(() -> {
            shard.resignAll(loop.nowNanos());
            release();
            then.run();
        });
    }

    /** Lets others lead all its groups, and then runs this; whoever asks here is sent to them. */
    public void handOver(Runnable then) {
        loop.execute(() -> handedOver = then);
    }

    /** What it hosts, told between other tasks. */
    public ReplicaWalk<ReplicaStatus> status() {
        return new ReplicaWalk<>(loop::execute, shard, this::statusNow);
    }

    /** The same of those of these groups that the shard has. */
    CompletableFuture<List<ReplicaStatus>> status(List<GroupId> groups) {
        CompletableFuture<List<ReplicaStatus>> told = new CompletableFuture<>();
        loop.execute(() -> told.complete(statusNow(groups)));
        return told;
    }

    private List<ReplicaStatus> statusNow(List<GroupId> groups) {
        List<ReplicaStatus> found = new ArrayList<>();
        groups.forEach(group -> shard.status(group, loop.nowNanos()).ifPresent(found::add));
        return found;
    }

    /** Tells of each replica whether it lacks a leader. */
    public ReplicaWalk<Boolean> leaderless(
            Predicate<NodeId> isSilent, Predicate<NodeId> isRelayed) {
        Function<GroupId, Boolean> lacks =
                id -> shard.isLeaderless(id, isSilent, isRelayed, loop.nowNanos());
        return new ReplicaWalk<>(loop::execute, shard, ids -> ids.stream().map(lacks).toList());
    }

    /** Returns the scrubs of all its replicas. */
    public ReplicaWalk<ScrubReport> scrubs() {
        return new ReplicaWalk<>(
                loop::execute, shard, ids -> shard.scrubs(ids, ScrubOrder.NONE, loop.nowNanos()));
    }

    /** Passes an order on, and returns the scrubs of those of these groups that the shard has. */
    CompletableFuture<List<ScrubReport>> scrubs(List<GroupId> groups, ScrubOrder order) {
        CompletableFuture<List<ScrubReport>> told = new CompletableFuture<>();
        loop.execute(() -> told.complete(shard.scrubs(groups, order, loop.nowNanos())));
        return told;
    }

    @Override
    public void mark(Marks.Order order, Runnable then) {
        loop.execute(() -> {
            shard.mark(order, loop.nowNanos());
            then.run();
        });
    }

    @Override
    public void orderBases(List<ArchiveOrders.Base> orders, Bases.Listener listener) {
        resume(() -> shard.orderBases(orders, listener));
    }

    public void close() {
        loop.close();
    }

    /** Closes what the loop, which has ended, held open in the store; nothing reads it any more. */
    public void closeViews() {
        shard.close();
        scrub.ifPresent(ShardScrub::close);
    }

    // ---- EventLoop.Owner

    @Override
    public void afterBatch(long nowNanos) {
        shard.flush(nowNanos);
        if (!isStarted) {
            isStarted = shard.isStarted();
        }
        Runnable done = handedOver != null && shard.handOver(nowNanos) ? handedOver : null;
        release();
        if (done != null) {
            handedOver = null;
            done.run();
        }
    }

    /**
     * Records and messages of a batch leave together. A thread that is woken for the first one
     * would take that alone, and each group would have a sync and a packet of its own.
     */
    private void release() {
        gets.send();
        node.log().write();
        if (!unsent.isEmpty()) {
            node.sendAll(unsent);
            unsent.clear();
        }
    }

    @Override
    public void onTick(long nowNanos) {
        shard.onTick(nowNanos);
        clientCalls.onTick();
        clientLoad = shard.clientLoad(nowNanos);
        logBytes = shard.logBytes();
        snapshotBytes = shard.snapshotBytes();
    }

    @Override
    public long tickNanos() {
        return shard.idleNanos(loop.nowNanos());
    }

    // ---- ShardPort, called by the loop

    @Override
    public void send(Envelope envelope) {
        clientCalls.leaving(envelope);
        unsent.add(envelope);
    }

    @Override
    public SplitLimits splitLimits() {
        return splitLimits;
    }

    @Override
    public Optional<ScrubPort> scrub() {
        return scrub.map(ScrubPort.class::cast);
    }

    @Override
    public Optional<SpoolPort> spool() {
        return node.spool().map(spool -> new ShardSpool(spool, scrub.orElseThrow(), this::resume));
    }

    @Override
    public Throttling throttling() {
        return node.throttling();
    }

    @Override
    public void itemExpired(TableId table) {
        node.itemExpired(table);
    }

    @Override
    public boolean isWithdrawn() {
        return node.news().isWithdrawn();
    }

    @Override
    public boolean mayLead() {
        return node.news().mayLead();
    }

    @Override
    public long disputedMillis() {
        return node.news().disputedMillis();
    }

    @Override
    public void appendLog(GroupId group, ReplicaRecord record) {
        node.log().append(setup.index(), group, record);
    }

    @Override
    public void applyToStore(StoreBatch batch) {
        node.storeLoop().apply(setup.index(), batch);
    }

    @Override
    public void repairStore(StoreBatch batch) {
        applyToStore(batch);
    }

    @Override
    public StoreRanges damage() {
        return node.store().damage();
    }

    @Override
    public boolean storeIsBeingSalvaged() {
        return node.store().isBeingSalvaged();
    }

    @Override
    public void disownDamage(StoreRanges damage) {
        node.storeLoop().disown(setup.index(), damage);
    }

    @Override
    public void readStore(byte[] key, Consumer<byte @Nullable []> then, Consumer<String> damaged) {
        gets.get(key, then, damaged);
    }

    @Override
    public void readStore(
            ChainedReads reads, Waiter waiter, Runnable then, Consumer<String> damaged) {
        scans.scan(reads, waiter, then, damaged);
    }

    @Override
    public VectorCache vectorCache() {
        return node.vectors();
    }

    @Override
    public void scanStore(StoreScan scan, Runnable then, Consumer<String> damaged) {
        scans.scan(scan, then, damaged);
    }

    @Override
    public void keepInLog(GroupId group, LogEntry entry) {
        node.storeLoop().log(group, entry);
    }

    @Override
    public void logBegins(GroupId group, long lsn) {
        node.changes().begins(group, lsn, wallClockMillis());
    }

    @Override
    public HealingPort healing() {
        return node.changes().healing();
    }

    @Override
    public long logKeptUntilMillis() {
        return node.changes().keptUntilMillis();
    }

    @Override
    public void readLog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, LongConsumer then) {
        Read reading =
                () -> {
                    ChangeVisitor visitor = ChangeVisitor.of(collector);
                    long completeFrom = node.changes().read(group, afterLsn, toLsn, visitor);
                    loop.execute(() -> then.accept(completeFrom));
                };
        node.readers().scan(CHANGE_LOG_LANE, CHANGE_LOG_LANE, () -> scans.read(reading, _ -> {}));
    }

    @Override
    public boolean keepInBacklog(GroupId group, List<LogEntry> entries) {
        return node.backlog().keep(group, entries, wallClockMillis());
    }

    @Override
    public boolean hasBacklog(GroupId group) {
        return node.backlog().has(group);
    }

    @Override
    public void readBacklog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, Runnable then) {
        Read reading =
                () -> {
                    node.backlog().read(group, afterLsn, toLsn, ChangeVisitor.of(collector));
                    loop.execute(then);
                };
        node.copiers().execute(() -> scans.read(reading, _ -> {}));
    }

    private void copy(Read read, Runnable then, Consumer<String> damaged) {
        Read reading =
                () -> {
                    read.run();
                    resume(then);
                };
        node.copiers().execute(() -> scans.read(reading, damaged));
    }

    @Override
    public SnapshotView viewStore() {
        StoreView view = node.store().view();
        return new SnapshotView() {
            @Override
            public StorePosition position(GroupId group) {
                try {
                    return Objects.requireNonNullElse(
                            view.position(group.value()), StorePosition.NONE);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public void scan(StoreScan scan, Runnable then, Consumer<String> damaged) {
                copy(() -> ShardScans.scanNow(view, scan), then, damaged);
            }

            @Override
            public void close() {
                view.close();
            }
        };
    }

    @Override
    public IncomingFile newStoreFile(Runnable failed) {
        return new CopiedFile(node, this::resume, node.storeLoop()::ingest, failed);
    }

    @Override
    public int featureLevel() {
        return node.featureLevel();
    }

    @Override
    public void hastenStore(Urgency urgency) {
        node.storeLoop().hasten(urgency);
    }

    @Override
    public void indexProgressed(
            TableId index, GroupId source, long recordedBytes, long takenBytes) {
        node.indexes().ifPresent(all -> all.progressed(index, source, recordedBytes, takenBytes));
    }

    @Override
    public boolean awaitIndex(TableId table, Runnable then) {
        return node.indexes().isPresent() && node.indexes().get().await(table, () -> resume(then));
    }

    @Override
    public boolean diskIsFull() {
        return node.diskIsFull();
    }

    @Override
    public boolean diskIsExhausted() {
        return node.diskIsExhausted();
    }

    private void resume(Runnable then) {
        loop.execute(() -> shard.resume(then, loop.nowNanos()));
    }

    @Override
    public boolean storeKeepsUp() {
        return node.storeLoop().keepsUp();
    }

    @Override
    public long storeBehindNanos() {
        return node.storeLoop().behindNanos();
    }

    @Override
    public void flushStore(Runnable then) {
        node.storeLoop().flush(() -> resume(then));
    }

    @Override
    public void flushLog(Runnable then) {
        node.storeLoop().flushChanges(() -> loop.execute(then));
    }

    @Override
    public long wallClockMillis() {
        return node.news().leaderMillis();
    }

    @Override
    public void systemLeadership(boolean leads, long ballotRound) {
        node.systemLeadership(leads, ballotRound);
    }

    @Override
    public void serves(GroupId group, boolean serves) {
        LOG.debug(serves ? "{} is led here" : "{} is led here no more", group);
    }

    @Override
    public void repairsIndex(GroupId source, TableId index, boolean repairs) {
        if (repairs) {
            LOG.warn(
                    "partition {} repairs the index {} from its items: changes were lost",
                    source.value(),
                    index);
        } else {
            LOG.info("partition {} has repaired the index {}", source.value(), index);
        }
    }

    @Override
    public void evaluationFailed(GroupId group, Throwable cause) {
        LOG.error("a request to partition {} failed: {}", group.value(), cause, cause);
    }

    @Override
    public void applyFailed(GroupId group, RuntimeException cause) {
        LOG.error("an entry of partition {} could not be applied", group.value(), cause);
    }

    @Override
    public void damageFound(GroupId group, String detail) {
        LOG.error(
                "the replica of partition {} refuses damaged keys until they are repaired: {}",
                group.value(),
                detail);
    }

    @Override
    public void damageRepaired(GroupId group) {
        LOG.info("the replica of partition {} is repaired", group.value());
    }

    @Override
    public void undecodable(GroupId group, byte[] key, String detail) {
        LOG.error(
                "a value of partition {} under the store key {} cannot be decoded: {}",
                group.value(),
                HexFormat.of().formatHex(key),
                detail);
    }

    @Override
    public void replicaStopped(GroupId group, String reason) {
        LOG.error(
                "the replica of partition {} has stopped after an error: {}",
                group.value(),
                reason);
    }
}
