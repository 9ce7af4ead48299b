package dev.stator.server.roles.runtime;

import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.changelog.ChangeVisitor;
import dev.stator.storageengine.store.StoreView;
import dev.stator.storagenode.partition.ExpiryClock;
import dev.stator.storagenode.partition.MemoryState;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.port.IncomingFile;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.port.SplitLimits;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.port.StreamRepairPort;
import dev.stator.storagenode.vector.VectorCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the effects of one shard to its node's network, WAL, store and change log.
 *
 * <p>The shard's loop makes the calls. Reads that need the disk run on other threads, and their
 * completions return to the loop. Messages, WAL records and the gets that need a reader wait for
 * {@link #release}.
 */
final class NodeShardPort implements ShardPort {
    private static final Logger LOG = LoggerFactory.getLogger(NodeShardPort.class);

    /**
     * The queue id and account of change log reads in the {@link ScanScheduler}. No store key
     * begins with this value.
     */
    private static final long CHANGE_LOG_QUEUE = Long.MAX_VALUE;

    private final ShardNode node;
    private final int shardIndex;
    private final EventLoop loop;

    /** Runs a completion as an event of the shard. */
    private final Executor shard;

    private final ShardGets gets;
    private final ShardScans scans;
    private final Optional<ShardScrub> scrub;
    private final ShardCalls clientCalls;
    private final ShardTiming timing;
    private final SplitLimits splitLimits = NodePlan.splitLimits();

    /** The messages of the current batch of tasks. The loop owns them. */
    private final List<Envelope> unsent = new ArrayList<>();

    NodeShardPort(
            ShardNode node,
            int shardIndex,
            EventLoop loop,
            Executor shard,
            ShardCalls clientCalls) {
        this.node = node;
        this.shardIndex = shardIndex;
        this.loop = loop;
        this.shard = shard;
        this.clientCalls = clientCalls;
        this.timing = new ShardTiming(clientCalls, node.timedCallNanos());
        this.gets = new ShardGets(node::store, node::readers, loop, node::fail);
        this.scans = new ShardScans(node::store, node::readers, loop, node::fail);
        this.scrub = node.scrub().map(shared -> new ShardScrub(node, shared, shard, this::copy));
    }

    /**
     * Releases a batch's gets, WAL records and messages together. A thread that was woken for the
     * first would handle it alone, and each group would need its own sync and packet.
     */
    void release() {
        gets.send();
        node.log().write();
        if (!unsent.isEmpty()) {
            node.sendAll(unsent);
            unsent.clear();
        }
    }

    /** Closes the views of the scrub, after the loop has ended. */
    void closeViews() {
        scrub.ifPresent(ShardScrub::close);
    }

    // ---- The network and the WAL

    @Override
    public void send(Envelope envelope) {
        clientCalls.onSend(envelope);
        unsent.add(envelope);
    }

    @Override
    public void appendToWal(GroupId group, ReplicaRecord record) {
        node.log().append(shardIndex, group, record);
    }

    // ---- Writes to the store

    @Override
    public void applyToStore(StoreBatch batch) {
        node.storeLoop().apply(shardIndex, batch);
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
        node.storeLoop().disown(shardIndex, damage);
    }

    @Override
    public IncomingFile newStoreFile(Runnable failed) {
        return new IncomingSnapshotFile(node, shard, node.storeLoop()::ingest, failed);
    }

    @Override
    public void expediteStore(Urgency urgency) {
        node.storeLoop().expedite(urgency);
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
        node.storeLoop().flush(() -> shard.execute(then));
    }

    // ---- Reads of the store

    @Override
    public void readStore(byte[] key, Consumer<byte @Nullable []> then, Consumer<String> damaged) {
        gets.get(key, then, damaged);
    }

    @Override
    public void readStore(
            ChainedReads reads, Tenant tenant, Runnable then, Consumer<String> damaged) {
        scans.scan(reads, tenant, then, damaged);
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

    private void copy(DiskRead read, Runnable then, Consumer<String> damaged) {
        DiskRead reading =
                () -> {
                    read.run();
                    shard.execute(then);
                };
        node.copiers().execute(() -> scans.read(reading, damaged));
    }

    // ---- The change log

    @Override
    public void appendToChangeLog(GroupId group, LogEntry entry) {
        node.storeLoop().log(group, entry);
    }

    @Override
    public void recordChangeLogGap(GroupId group, long lsn) {
        node.changes().beginAt(group, lsn, wallClockMillis());
    }

    @Override
    public StreamRepairPort streamRepair() {
        return node.changes().repair();
    }

    @Override
    public long changeLogExpiryMillis() {
        return node.changes().keptUntilMillis();
    }

    @Override
    public void readChangeLog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, LongConsumer then) {
        DiskRead reading =
                () -> {
                    ChangeVisitor visitor = ChangeVisitor.of(collector);
                    long completeFrom = node.changes().read(group, afterLsn, toLsn, visitor);
                    loop.execute(() -> then.accept(completeFrom));
                };
        node.readers().scan(CHANGE_LOG_QUEUE, CHANGE_LOG_QUEUE, () -> scans.read(reading, _ -> {}));
    }

    @Override
    public boolean appendToBacklog(GroupId group, List<LogEntry> entries) {
        return node.backlog().keep(group, entries, wallClockMillis());
    }

    @Override
    public boolean hasBacklog(GroupId group) {
        return node.backlog().has(group);
    }

    @Override
    public void readBacklog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, Runnable then) {
        DiskRead reading =
                () -> {
                    node.backlog().read(group, afterLsn, toLsn, ChangeVisitor.of(collector));
                    loop.execute(then);
                };
        node.copiers().execute(() -> scans.read(reading, _ -> {}));
    }

    @Override
    public void flushChangeLog(Runnable then) {
        node.storeLoop().flushChanges(() -> loop.execute(then));
    }

    // ---- The rest of the node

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
        return node.spool().map(spool -> new ShardSpool(spool, scrub.orElseThrow(), shard));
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
        return node.clusterContext().isWithdrawn();
    }

    @Override
    public NodeSpeeds speeds() {
        return node.clusterContext().speeds();
    }

    @Override
    public ShardTiming timing() {
        return timing;
    }

    @Override
    public long capacityUnits() {
        return node.shardCapacityUnits();
    }

    @Override
    public boolean mayLead() {
        return node.clusterContext().mayLead();
    }

    @Override
    public long disputedMillis() {
        return node.clusterContext().disputedMillis();
    }

    @Override
    public long wallClockMillis() {
        return node.clusterContext().leaderMillis();
    }

    @Override
    public int featureLevel() {
        return node.featureLevel();
    }

    @Override
    public void indexProgressed(
            TableId index, GroupId source, long recordedBytes, long appliedBytes) {
        node.indexes().ifPresent(all -> all.progressed(index, source, recordedBytes, appliedBytes));
    }

    @Override
    public boolean awaitIndex(TableId table, Tenant reader, Runnable then) {
        return node.indexes().isPresent()
                && node.indexes().get().await(table, reader, () -> shard.execute(then));
    }

    @Override
    public Optional<ExpiryClock> movedClock(TableId table) {
        return node.clusterContext().accountClocks().flatMap(clocks -> clocks.ofTable(table));
    }

    @Override
    public MemoryState memory() {
        return node.clusterContext()
                .memory()
                .map(it -> it.state().get())
                .orElse(MemoryState.UNUSED);
    }

    @Override
    public boolean diskIsFull() {
        return node.diskIsFull();
    }

    @Override
    public boolean diskIsExhausted() {
        return node.diskIsExhausted();
    }

    @Override
    public void systemLeadership(boolean leads, long ballotRound) {
        node.systemLeadership(leads, ballotRound);
    }

    // ---- Log lines

    @Override
    public void servingChanged(GroupId group, boolean serves) {
        LOG.debug(serves ? "{} is led here" : "{} is led here no more", group);
    }

    @Override
    public void indexRepairChanged(GroupId source, TableId index, boolean repairs) {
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
