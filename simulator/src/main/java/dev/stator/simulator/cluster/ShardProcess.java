package dev.stator.simulator.cluster;

import dev.stator.archive.spool.Uploader;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Recipients;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.plant.ShardAccess;
import dev.stator.simulator.plant.ShardInterceptor;
import dev.stator.storageengine.changelog.ChangeVisitor;
import dev.stator.storageengine.store.CorruptStoreException;
import dev.stator.storageengine.store.StoreReader;
import dev.stator.storageengine.store.StoreView;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.ReplicaStatus;
import dev.stator.storagenode.shard.StorageShard;
import dev.stator.storagenode.shard.port.IncomingFile;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.port.SplitLimits;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.port.StreamRepairPort;
import dev.stator.storagenode.shard.port.TimingPort;
import dev.stator.storagenode.shard.recovery.LoggedReplicas;
import dev.stator.storagenode.shard.spool.FullCopies;
import dev.stator.storagenode.shard.spool.Watermarks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one shard of a node. It gives the shard events with the time of the node's clock, and lets
 * it flush after each batch of them. It carries the shard's effects to the network, the WAL and the
 * store.
 *
 * <p>Messages, records and batches first pass the {@link ShardInterceptor}, where a planted bug may
 * change them. So each {@link ShardMonitor} sees the effects that really happen.
 */
final class ShardProcess extends DeclinedShardPort implements Uploader.Shard {
    /** The server's default for each shard. */
    static final long CAPACITY_UNITS = 20_000;

    /** Events that come within this time are one batch. */
    private static final long BATCH_NANOS_MAX = 100_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final NodeProcess process;
    private final int index;
    private final SplittableRandom random;
    private final StorageShard shard;
    private final LogMonitor log;
    private final ShardInterceptor interceptor;
    private final InFlightMonitor inFlight;
    private final List<ShardMonitor> monitors;
    private final ReplicaSelector selector;
    private @Nullable ShardProcessor processor;
    private boolean tickPlanned;
    private long tickAtNanos;
    private long tickPlans;
    private boolean flushPlanned;
    private boolean stopping;
    private boolean hasTransferred;
    private @Nullable SimulatedVectors vectors;
    private long readsBegun;
    private long lastReadEnded;
    private int openViews;

    /**
     * The groups that have no items. The next field holds a group from its snapshot's end until its
     * flush.
     */
    private final Set<Long> awaitingSnapshot = new HashSet<>();

    private @Nullable GroupId installed;

    ShardProcess(NodeProcess process, ShardSetup setup) {
        this.process = process;
        this.index = setup.index();
        this.random = process.node().simulation().split();
        PlantedBug bug = process.node().bug();
        this.interceptor = bug.interceptor(new BugAccess());
        // The planted bug backdates the start by one lease, so the shard ignores the leases of its
        // last incarnation.
        long startedNanos =
                bug == PlantedBug.NO_SILENCE_AFTER_RESTART
                        ? process.clockNanos() - setup.timing().leaseNanos()
                        : process.clockNanos();
        this.shard = new StorageShard(setup, this, startedNanos);
        this.log = new LogMonitor(process.node().simulation());
        this.inFlight = new InFlightMonitor(process.node().simulation());
        this.monitors = process.node().cluster().observer().monitorsOf(process.node(), index);
        this.selector =
                new ReplicaSelector(
                        process.node().cluster().leaders(),
                        process.node().descriptor().has(NodeRole.STORAGE));
    }

    private final class BugAccess implements ShardAccess {
        @Override
        public NodeId self() {
            return process.node().id();
        }

        @Override
        public void deliver(Envelope envelope) {
            deliverAfter(0, envelope);
        }

        @Override
        public void deliverAfter(long nanos, Envelope envelope) {
            process.after(nanos, () -> ShardProcess.this.deliver(envelope));
        }

        @Override
        public void send(Envelope envelope) {
            process.node().cluster().network().send(envelope);
        }

        @Override
        public byte @Nullable [] read(byte[] storeKey) {
            try {
                return process.store().get(storeKey);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns the object that takes the records of the WAL before the shard starts. */
    LoggedReplicas logged() {
        return shard.logged();
    }

    void recover(GroupId group, byte[] record) {
        ReplicaRecord read = ReplicaRecordCodec.decode(record);
        log.recovered(group, read);
        monitors.forEach(monitor -> monitor.recovered(group, read));
        interceptor.recovered(group, record);
        shard.logged().recover(group, record);
    }

    void setNodes(List<ClusterNode> nodes) {
        event(_ -> shard.onNodes(nodes));
    }

    void start(
            Map<Long, StorePosition> positions,
            Map<Long, Long> changeLogLsns,
            boolean hostsSystemGroup) {
        log.started(positions);
        monitors.forEach(monitor -> monitor.starting(changeLogLsns));
        onStoreDurable(positions);
        event(now -> {
            shard.start(positions, now);
            status().forEach(replica -> selector.touch(replica.group()));
            monitors.forEach(monitor -> monitor.started(this::status));
            if (hostsSystemGroup) {
                shard.host(process.node().cluster().systemReplica());
            }
        });
    }

    /** As the server's loops do: an event may bring the next tick forward. */
    private void planTick() {
        long now = process.clockNanos();
        long atNanos = now + shard.idleNanos(now);
        if (tickPlanned && atNanos >= tickAtNanos) {
            return;
        }
        tickPlanned = true;
        tickAtNanos = atNanos;
        long plan = ++tickPlans;
        process.after(
                process.node().clock().realNanos(atNanos - now) + random.nextLong(NANOS_PER_MILLI),
                () -> {
                    if (plan == tickPlans) {
                        tickPlanned = false;
                        selector.touchLeases();
                        event(shard::onTick);
                        if (processor != null) {
                            processor.onTick();
                            // As in the server, the periods of the load end at ticks.
                            var _ = shard.clientLoad(process.clockNanos());
                        }
                    }
                });
    }

    List<ReplicaDescriptor> tombstones() {
        return shard.tombstones();
    }

    int openViews() {
        return openViews;
    }

    List<ReplicaStatus> status() {
        return shard.status(process.clockNanos());
    }

    Optional<ReplicaStatus> status(GroupId group) {
        return shard.status(group, process.clockNanos());
    }

    /** The process has ended. */
    void end() {
        selector.end();
    }

    // ---- Events

    private void event(LongConsumer handler) {
        handler.accept(process.clockNanos());
        planTick();
        afterEvent();
        if (!flushPlanned) {
            flushPlanned = true;
            process.after(random.nextLong(BATCH_NANOS_MAX), this::flush);
        }
    }

    private void flush() {
        flushPlanned = false;
        shard.flush(process.clockNanos());
        hasTransferred =
                stopping && (hasTransferred || shard.transferLeaderships(process.clockNanos()));
        afterEvent();
    }

    /** Begins to give up its leaderships, as before a stop. */
    void transferLeaderships() {
        event(_ -> stopping = true);
    }

    boolean hasTransferredLeaderships() {
        return hasTransferred;
    }

    private void afterEvent() {
        for (ShardMonitor monitor : monitors) {
            monitor.eventEnded(this::status);
        }
        // A completed read has not advanced the shard's time.
        shard.resume(() -> {}, process.clockNanos());
        List<ReplicaStatus> selected = selector.take(this::status);
        for (ShardMonitor monitor : monitors) {
            for (ReplicaStatus replica : selected) {
                monitor.observed(replica);
            }
        }
        process.node().cluster().observer().storageEvent(process.node(), selected);
    }

    void deliver(Envelope envelope) {
        inFlight.arriving(envelope);
        process.node().forgotten().arriving(envelope);
        interceptor.arriving(paged(envelope)).ifPresent(this::queue);
    }

    private Envelope paged(Envelope envelope) {
        return envelope.message() instanceof Message.PartitionCall call
                        && call.request() instanceof PartitionRequest.Range range
                        && range.search().isPresent()
                ? new Envelope(envelope.from(), envelope.to(), vectorCache().paged(call, range))
                : envelope;
    }

    private void queue(Envelope envelope) {
        CostModel model = process.node().cluster().costModelOf(process.node());
        if (model != null
                && envelope.message() instanceof Message.PartitionCall call
                && call.hasDeadline()) {
            if (processor == null) {
                processor =
                        new ShardProcessor(
                                process,
                                process.node().simulation().split(),
                                model,
                                process.node().cluster().network()::send,
                                this::take);
            }
            processor.arriving(envelope, call);
        } else {
            take(envelope);
        }
    }

    private void take(Envelope envelope) {
        event(now -> {
            monitors.forEach(monitor -> monitor.arriving(envelope));
            Optional.ofNullable(Recipients.groupOf(envelope.message())).ifPresent(selector::touch);
            if (envelope.message() instanceof Message.BetweenNodes(NodeMessage.HeartbeatAnswer _)) {
                selector.touchLeases();
            }
            shard.onMessage(envelope, now);
        });
    }

    void onLogSynced(long records) {
        event(now -> shard.onLogSynced(records, now));
    }

    /** Called when this many records are durable. The shard is notified later. */
    void onDurable(long records) {
        monitors.forEach(monitor -> monitor.durable(records));
    }

    /** The store has these positions on the disk; the shard is notified later. */
    void onStoreDurable(Map<Long, StorePosition> positions) {
        monitors.forEach(monitor -> monitor.storeDurable(positions));
    }

    void onChangesDurable() {
        monitors.forEach(ShardMonitor::changesDurable);
    }

    void onApplied(GroupId group, long lsn) {
        selector.touch(group);
        event(now -> shard.onStoreApplied(group, lsn, now));
    }

    void onFlushed(Map<Long, Long> lsns) {
        event(now -> {
            Map<Long, Long> covered = process.changes().covered(lsns);
            monitors.forEach(monitor -> monitor.flushed(covered));
            shard.onStoreFlushed(covered, now);
        });
    }

    void checkpoint(GroupId group) {
        event(now -> shard.checkpoint(group, now));
    }

    @Override
    public void collectWatermarks(Watermarks.Order order, Runnable then) {
        resume(() -> {
            shard.emitWatermarks(order, process.clockNanos());
            then.run();
        });
    }

    @Override
    public void orderFullCopies(
            List<ArchiveOrders.FullCopyOrder> orders, FullCopies.Listener listener) {
        resume(() -> shard.orderFullCopies(orders, listener));
    }

    private void resume(Runnable then) {
        process.after(0, () -> event(now -> shard.resume(then, now)));
    }

    // ---- ShardPort

    @Override
    public void send(Envelope envelope) {
        Envelope sent = interceptor.leaving(envelope);
        monitors.forEach(monitor -> monitor.leaving(sent));
        process.node().cluster().network().send(sent);
        inFlight.leaving(envelope);
        if (processor != null) {
            processor.leaving(envelope);
        }
    }

    @Override
    public void appendToWal(GroupId group, ReplicaRecord record) {
        byte[] written = interceptor.written(group, ReplicaRecordCodec.encode(record));
        if (record instanceof ReplicaRecord.Progress(GroupRecord.Appended(var entries))
                && entries.stream()
                        .anyMatch(entry ->
                                entry.kind() == LogEntry.Kind.COMMAND
                                        && CommandCodec.isSplit(entry.payload()))) {
            process.node().cluster().writesSplit(process.node());
        }
        process.node().forgotten().written(group, record);
        selector.touch(group);
        ReplicaRecord readable = ReplicaRecordCodec.decode(written);
        log.appended(group, readable);
        monitors.forEach(monitor -> monitor.written(group, readable));
        process.wal().append(index, group, record, written);
    }

    @Override
    public void applyToStore(StoreBatch given) {
        StoreBatch batch = interceptor.stored(given);
        selector.touch(new GroupId(batch.groupId()));
        batch.child().ifPresent(child -> awaitingSnapshot.remove(child.groupId()));
        interceptor.applied(new GroupId(batch.groupId()), batch.appliedLsn());
        process.node().cluster().observer().applied(process.node(), batch);
        monitors.forEach(monitor -> monitor.applying(batch));
        batch.logged().ifPresent(entry -> keep(new GroupId(batch.groupId()), entry));
        process.storeProcess().apply(index, batch);
        if (batch.appliedLsn() == 0) {
            awaitingSnapshot.add(batch.groupId());
        } else if (awaitingSnapshot.remove(batch.groupId()) && !batch.removesPosition()) {
            installed = new GroupId(batch.groupId());
        }
    }

    @Override
    public void repairStore(StoreBatch batch) {
        process.node().cluster().observer().repaired(process.node(), batch);
        process.storeProcess().apply(index, batch);
    }

    @Override
    public StoreRanges damage() {
        return process.store().damage();
    }

    @Override
    public void disownDamage(StoreRanges damage) {
        process.disown(index, damage);
    }

    @Override
    public void undecodable(GroupId group, byte[] key, String detail) {
        process.node()
                .cluster()
                .observer()
                .failed(process.node(), new IllegalStateException(detail));
    }

    @Override
    public void appendToChangeLog(GroupId group, LogEntry entry) {
        if (!forgetsLostChanges()) {
            keep(group, entry);
        }
    }

    private void keep(GroupId group, LogEntry entry) {
        monitors.forEach(monitor -> monitor.kept(group, entry));
        process.changes().add(group, entry, process.wallClockMillis());
    }

    @Override
    public void recordChangeLogGap(GroupId group, long lsn) {
        if (!forgetsLostChanges()) {
            monitors.forEach(monitor -> monitor.keptFrom(group, lsn));
            process.changes().beginAt(group, lsn, process.wallClockMillis());
        }
    }

    private boolean forgetsLostChanges() {
        return process.node().bug() == PlantedBug.FORGET_LOST_CHANGES;
    }

    @Override
    public StreamRepairPort streamRepair() {
        return process.changes().repair();
    }

    @Override
    public long changeLogExpiryMillis() {
        return process.changes().keptUntilMillis();
    }

    @Override
    public void readChangeLog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, LongConsumer then) {
        if (process.node().bug() == PlantedBug.FORGET_CHANGES_OF_OTHERS
                && status(group).isEmpty()) {
            read(() -> NOT_IN_CHANGE_LOG, then::accept, _ -> {});
            return;
        }
        read(
                () -> process.changes().read(group, afterLsn, toLsn, ChangeVisitor.of(collector)),
                then::accept,
                _ -> {});
    }

    @Override
    public boolean appendToBacklog(GroupId group, List<LogEntry> entries) {
        return process.backlog()
                .filter(backlog ->
                        backlog.keep(group, interceptor.kept(entries), process.wallClockMillis()))
                .isPresent();
    }

    @Override
    public boolean hasBacklog(GroupId group) {
        return process.backlog().filter(backlog -> backlog.has(group)).isPresent();
    }

    @Override
    public void readBacklog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, Runnable then) {
        process.node().simulation().happened(RareEvent.BACKLOG_READ);
        read(
                () -> {
                    process.backlog()
                            .ifPresent(files ->
                                    files.read(
                                            group, afterLsn, toLsn, ChangeVisitor.of(collector)));
                    return true;
                },
                _ -> then.run(),
                _ -> {});
    }

    /** A read of the store. */
    private interface StoreRead<T> {
        T run() throws IOException;
    }

    /** Reads after half of the latency, and delivers the result after the other half. */
    private <T extends @Nullable Object> void read(
            StoreRead<T> read, Consumer<T> then, Consumer<String> damaged) {
        long delay = process.node().conditions().read().draw(random);
        long number = ++readsBegun;
        process.after(
                delay / 2,
                () -> {
                    try {
                        T result = read.run();
                        process.after(
                                delay - delay / 2,
                                () -> {
                                    ended(number);
                                    event(_ -> then.accept(result));
                                });
                    } catch (CorruptStoreException e) {
                        process.after(
                                0,
                                () -> event(_ -> damaged.accept(String.valueOf(e.getMessage()))));
                    } catch (IOException e) {
                        process.ioFailed(e);
                    }
                });
    }

    private void ended(long number) {
        if (number < lastReadEnded) {
            process.node().simulation().happened(RareEvent.READ_OVERTAKEN);
        }
        lastReadEnded = Math.max(lastReadEnded, number);
    }

    @Override
    public void readStore(byte[] key, Consumer<byte @Nullable []> then, Consumer<String> damaged) {
        Supplier<byte @Nullable []> other = interceptor.reading(key);
        this.<byte @Nullable []>read(
                other != null ? other::get : () -> process.store().get(key), then, damaged);
    }

    @Override
    public void readStore(
            ChainedReads reads, Tenant tenant, Runnable then, Consumer<String> damaged) {
        long nanos = vectorCache().pageNanos();
        boolean isLate = tenant.hasDeadline() && nanos / 1_000_000 >= tenant.timeLeftMillis();
        read(
                () -> isLate ? 0 : process.store().read(reads),
                _ -> process.after(nanos, () -> event(_ -> then.run())),
                damaged);
    }

    /** Creates the cache at the first search, so that other histories draw nothing for it. */
    @Override
    public SimulatedVectors vectorCache() {
        if (vectors == null) {
            vectors =
                    new SimulatedVectors(
                            process.node().simulation(),
                            process.bug(),
                            process::clockNanos,
                            random.split());
        }
        return vectors;
    }

    @Override
    public void scanStore(StoreScan scan, Runnable then, Consumer<String> damaged) {
        scan(process.store(), scan, then, damaged);
    }

    private void scan(StoreReader reader, StoreScan scan, Runnable then, Consumer<String> damaged) {
        read(
                () -> {
                    if (scan.forward()) {
                        reader.scan(scan.range(), scan.collector()::collect);
                    } else {
                        reader.scanReverse(scan.range(), scan.collector()::collect);
                    }
                    return true;
                },
                _ -> then.run(),
                damaged);
    }

    @Override
    public SnapshotView viewStore() {
        StoreView view = process.store().view();
        openViews++;
        return new SnapshotView() {
            @Override
            public StorePosition position(GroupId group) {
                try {
                    StorePosition position = view.position(group.value());
                    return position == null ? StorePosition.NONE : position;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public void scan(StoreScan scan, Runnable then, Consumer<String> damaged) {
                boolean readsPresent =
                        process.node().bug() == PlantedBug.SNAPSHOT_AHEAD_OF_POSITION;
                ShardProcess.this.scan(readsPresent ? process.store() : view, scan, then, damaged);
            }

            @Override
            public void close() {
                openViews--;
                view.close();
            }
        };
    }

    @Override
    public IncomingFile newStoreFile(Runnable failed) {
        return new SimulatedFile(process, random, then -> event(_ -> then.run()), failed);
    }

    @Override
    public Optional<ScrubPort> scrub() {
        return process.node()
                .cluster()
                .scrub()
                .map(scrub ->
                        scrub.portOf(
                                then -> process.storeProcess().afterBatches(then),
                                () -> {
                                    process.simulation().happened(RareEvent.SCRUB_READ_RANGE);
                                    return viewStore();
                                },
                                this::resume,
                                this::diskIsFull,
                                () -> process.archive().map(ArchiveProcess::scrubReader)));
    }

    @Override
    public Optional<SpoolPort> spool() {
        return process.spool().map(spool -> spool.portOf(this::viewStore, this::resume));
    }

    @Override
    public SplitLimits splitLimits() {
        return process.node().cluster().setup().usual().splits();
    }

    @Override
    public int featureLevel() {
        SimulatedNode node = process.node();
        NodeVersions versions = node.cluster().versions();
        if (!versions.isUpgrade()) {
            return node.cluster().setup().usual().shardLevel();
        }
        return node.bug() == PlantedBug.RUN_AHEAD_OF_LEVEL
                ? versions.offeredBy(node)
                : versions.inForceAt(node);
    }

    @Override
    public void flushStore(Runnable then) {
        Optional<GroupId> complete = Optional.ofNullable(installed);
        installed = null;
        ClusterObserver observer = process.node().cluster().observer();
        process.storeProcess()
                .flush(() -> {
                    complete.ifPresent(group -> observer.snapshotInstalled(process.node(), group));
                    event(_ -> then.run());
                });
    }

    @Override
    public void flushChangeLog(Runnable then) {
        process.storeProcess().flushChanges(() -> event(_ -> then.run()));
    }

    @Override
    public void expediteStore(Urgency urgency) {
        process.storeProcess().expedite(urgency);
    }

    @Override
    public boolean diskIsFull() {
        return process.node().diskIsFull();
    }

    @Override
    public boolean isWithdrawn() {
        return process.isWithdrawn();
    }

    @Override
    public NodeSpeeds speeds() {
        return process.bug() == PlantedBug.IGNORE_SLOW_NODES
                ? NodeSpeeds.ALL_FAST
                : process.speeds();
    }

    @Override
    public TimingPort timing() {
        return process.timing();
    }

    @Override
    public long capacityUnits() {
        return CAPACITY_UNITS;
    }

    @Override
    public boolean diskIsExhausted() {
        return diskIsFull();
    }

    @Override
    public boolean storeKeepsUp() {
        return process.storeProcess().keepsUp();
    }

    @Override
    public long storeBehindNanos() {
        return process.storeProcess().behindNanos();
    }

    @Override
    public Throttling throttling() {
        return process.throttling();
    }

    @Override
    public long wallClockMillis() {
        return process.clocks().leaderMillis();
    }

    @Override
    public long disputedMillis() {
        return process.clocks().disputedMillis();
    }

    @Override
    public boolean mayLead() {
        return process.clocks().mayLead();
    }

    @Override
    public void systemLeadership(boolean leads, long ballotRound) {
        process.admin().systemLeadership(leads, ballotRound);
    }

    @Override
    public void indexRepairChanged(GroupId source, TableId index, boolean repairs) {
        process.node()
                .simulation()
                .happened(repairs ? RareEvent.INDEX_REPAIR_BEGUN : RareEvent.INDEX_REPAIRED);
    }

    @Override
    public void evaluationFailed(GroupId group, Throwable cause) {
        process.node().cluster().observer().failed(process.node(), cause);
    }

    @Override
    public void applyFailed(GroupId group, RuntimeException cause) {
        process.node().cluster().observer().failed(process.node(), cause);
    }

    @Override
    public void replicaStopped(GroupId group, String reason) {
        process.node().cluster().observer().replicaStopped(process.node(), group, reason);
    }
}
