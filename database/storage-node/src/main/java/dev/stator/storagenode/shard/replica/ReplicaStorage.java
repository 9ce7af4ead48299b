package dev.stator.storagenode.shard.replica;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.ReplicationGroup;
import dev.stator.storagenode.partition.ExpiryClock;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PartitionHost;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.ScanEnd;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.partition.StreamPageBuilder;
import dev.stator.storagenode.partition.UnappliableEntryException;
import dev.stator.storagenode.shard.context.CallTimer;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SplitLimits;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.vector.VectorCache;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The items of a replica. It connects the partition, which turns requests into commands and applies
 * them, with the node's store.
 *
 * <p>A replica either has all its items or counts as having none, as a log replica does. Without
 * items it serves no calls and applies no entries. It gets them from a snapshot or a split, with a
 * new {@link Partition}.
 */
public final class ReplicaStorage implements PartitionHost {
    /** At most one undecodable value is reported in this time. */
    private static final long REPORT_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ShardContext shard;
    private final ReplicaHost host;
    private final HostedReplica replica;

    /** The descriptor with the range that the partition had before any split. */
    private final ReplicaDescriptor descriptor;

    private final ReplicationGroup group;
    private final Freshness freshness = new Freshness();
    private Partition partition;

    /** Null until a read of the stream asks to wait. */
    private @Nullable WaitingReads waitingReads;

    /**
     * Whether the store lacks the replica's items. Only a complete snapshot or a split ends that.
     */
    private boolean lacksItems;

    private Heat heat;

    /** Null until a call arrives while throttling is on. */
    private @Nullable ReplicaCaps caps;

    private long reportAtNanos;

    private final LoggedChanges changes;

    /**
     * The reason to stop the replica after the current events, or null. No entry is applied while
     * it is set.
     */
    private @Nullable String defect;

    /**
     * @param replica must have its descriptor and its group already
     */
    ReplicaStorage(
            ShardContext shard, ReplicaHost host, HostedReplica replica, StorePosition position) {
        this.shard = shard;
        this.host = host;
        this.replica = replica;
        this.descriptor = replica.descriptor();
        this.group = replica.group();
        this.changes = new LoggedChanges(shard.port(), descriptor.group());
        this.reportAtNanos = shard.nowNanos();
        this.heat = new Heat(descriptor, shard.nowNanos());
        boolean isIntact = !position.isNoStore() && position.appliedLsn() >= group.baseLsn();
        Partition found = isIntact ? partitionAt(position) : null;
        this.partition =
                found == null ? new Partition(descriptor, this, shard.itemCache(id())) : found;
        this.lacksItems = found == null;
    }

    /** Returns the partition at a position, or null if the stored state cannot be decoded. */
    private @Nullable Partition partitionAt(StorePosition position) {
        try {
            return new Partition(
                    descriptor,
                    this,
                    shard.itemCache(id()),
                    position.appliedLsn(),
                    position.state());
        } catch (MalformedEncodingException e) {
            return null;
        }
    }

    /** Starts the group from the store's position. */
    void start(StorePosition position) {
        if (!lacksItems) {
            PartitionState state = PartitionState.decode(position.state());
            initFreshness(position.appliedLsn(), state.appliedBallot());
            group.startFrom(position.appliedLsn(), state.appliedBallot(), configuration(state));
        } else {
            if (position.appliedLsn() == 0 && !position.isNoStore()) {
                host.markNoStore(
                        id()); // An undecodable position stays: another version may read it.
            }
            group.loseStore();
        }
    }

    private Configuration configuration(PartitionState state) {
        return state.configuration().orElse(Configuration.first(descriptor.members()));
    }

    /** Records that the store has applied the log up to this entry. */
    private void initFreshness(long lsn, Ballot ballot) {
        freshness.committed(lsn, ballot);
        freshness.applied(lsn);
    }

    public LoggedChanges changes() {
        return changes;
    }

    public boolean hasItems() {
        return !lacksItems;
    }

    public boolean isDamaged() {
        return host.isDamaged(replica);
    }

    /** Returns whether the replica is damaged, or a salvage has yet to show if it has lost keys. */
    public boolean mayBeDamaged() {
        return isDamaged() || (replica.isUsable() && shard.port().storeIsBeingSalvaged());
    }

    public SplitVerdict heat() {
        return heat.verdict(shard.port().splitLimits(), shard.nowNanos());
    }

    public long appliedLsn() {
        return partition.appliedLsn();
    }

    Partition partition() {
        return partition;
    }

    /** Starts without items, until a snapshot is installed. */
    void startWithoutItems() {
        lacksItems = true;
    }

    // ---- Calls and entries

    public void onCall(Address from, Message.PartitionCall call) {
        if (call.request() instanceof PartitionRequest.WriteBatch(var writes)) {
            BatchAnswers answers = new BatchAnswers(writes.size());
            for (int i = 0; i < writes.size(); i++) {
                var part =
                        new Message.PartitionCall(
                                call.callId(), call.group(), writes.get(i), call.tenant());
                onCall(from, part, new BatchAnswers.Slot(answers, i));
            }
        } else {
            onCall(from, call, null);
        }
    }

    private void onCall(
            Address from, Message.PartitionCall call, BatchAnswers.@Nullable Slot slot) {
        host.onCall();
        shard.calls().count(call.tenant());
        CallTimer timer = shard.timers().begin(shard.nowNanos());
        Optional<TableId> index = indexToAwait(call.request());
        boolean waits =
                index.isPresent()
                        && shard.port()
                                .awaitIndex(
                                        index.get(),
                                        call.tenant(),
                                        () -> handle(from, call, slot, timer));
        if (waits) {
            timer.await(CallTimer.Wait.LOCK, shard.nowNanos());
        } else {
            handle(from, call, slot, timer);
        }
    }

    /** A read waits for the index that it reads, and a write for one that is far behind. */
    private Optional<TableId> indexToAwait(PartitionRequest<?> request) {
        if (request instanceof PartitionRequest.Range) {
            return Optional.of(new TableId(descriptor.tableId()));
        }
        boolean adds =
                request instanceof PartitionRequest.Write write
                        ? mayAdd(write.change())
                        : request instanceof PartitionRequest.Prepare prepare
                                && prepare.change().filter(ReplicaStorage::mayAdd).isPresent();
        return adds && replica.isUsable() ? replica.indexes().indexToAwait() : Optional.empty();
    }

    private static boolean mayAdd(PartitionRequest.Change change) {
        return !(change instanceof PartitionRequest.Change.Delete
                || change instanceof PartitionRequest.Change.Purge);
    }

    private void handle(
            Address from,
            Message.PartitionCall call,
            BatchAnswers.@Nullable Slot slot,
            CallTimer timer) {
        timer.await(CallTimer.Wait.DISK, shard.nowNanos());
        if (!replica.isUsable()) {
            answer(RemoteCaller.of(from, call, null, slot, timer), new PartitionResponse.NotHere());
            return;
        }
        Throttling throttling = shard.port().throttling();
        ReplicaCaps.ExaminedCall examined =
                throttling.mode() == ThrottlingMode.OFF
                        ? null
                        : caps(throttling).examine(throttling, partition, call, shard.nowNanos());
        RemoteCaller caller = RemoteCaller.of(from, call, examined, slot, timer);
        if (examined != null && examined.isThrottled()) {
            accessed(examined.key(), examined.writes());
            answer(caller, PartitionResponse.Refused.THROTTLED);
        } else if (examined != null && call.request() instanceof PartitionRequest.Write write) {
            partition.handle(
                    caller, write.notBlind()); // The cap is debited by the former size too.
        } else if (call.request() instanceof PartitionRequest.ReadChanges read && read.waits()) {
            if (waitingReads == null) {
                waitingReads = new WaitingReads(shard, replica);
            }
            waitingReads.take(caller, read);
        } else {
            partition.handle(caller, call.request());
        }
    }

    /** Schedules a recheck of the reads that wait for a stream record. */
    void wakeReads() {
        if (waitingReads != null) {
            waitingReads.changed();
        }
    }

    private ReplicaCaps caps(Throttling throttling) {
        if (caps == null) {
            caps = new ReplicaCaps(throttling, shard.nowNanos());
        }
        return caps;
    }

    /**
     * Applies a committed entry to the partition, and gives its batch to the store.
     *
     * @param adapt adapts the batch to this node's store
     */
    public void apply(LogEntry entry, UnaryOperator<StoreBatch> adapt) {
        if (replica.stopped() || defect != null || lacksItems) {
            return; // What follows an entry that was not applied cannot be applied either.
        }
        StoreBatch effects;
        try {
            effects = partition.apply(entry);
        } catch (UnappliableEntryException e) {
            shard.port().applyFailed(id(), e);
            defect = "entry " + entry + " cannot be applied: " + e.getMessage();
            host.onDefect(this);
            return;
        }
        StoreBatch batch = adapt.apply(effects);
        freshness.committed(entry.lsn(), entry.ballot());
        SpoolPort spool = spool();
        // The spool comes first, so that a flush which covers the batch covers the entry too.
        if (spool != null) {
            spool.sink().submit(id(), descriptor.tableId(), entry, replica.leads());
        }
        shard.port().applyToStore(batch);
        shard.spareCapacity().onApplied(batch, shard.nowNanos());
        if (batch.logged().isPresent()) {
            changes.appended(entry.lsn());
        }
        host.onBatch(replica, entry.lsn(), batch);
        wakeReads();
        Urgency urgency = partition.urgency();
        if (urgency != null) {
            expediteStore(urgency);
        }
    }

    /** Returns null unless the replica's table is archived. */
    private @Nullable SpoolPort spool() {
        return shard.isArchived(descriptor.tableId()) ? shard.spool() : null;
    }

    /** Runs something, perhaps at once, when the spool has the applied entries durably. */
    public void afterSpoolFlush(Runnable then) {
        SpoolPort spool = spool();
        if (spool == null) {
            then.run();
        } else {
            spool.flush(then);
        }
    }

    public void onApplied(long lsn) {
        if (!lacksItems) {
            partition.applied(lsn);
            freshness.applied(lsn);
            replica.indexes().advance();
        }
    }

    /** Takes the committed LSN from a message of the current leader. */
    void onCommitNotice(GroupMessage.Accept accept) {
        long now = shard.nowNanos();
        freshness.onCommitNotice(
                accept.ballot(), accept.committedLsn(), group.reachesLeader(now), now);
    }

    /**
     * Deletes expired items.
     *
     * @return the time until the next item expires
     */
    long expireItems() {
        return lacksItems ? Long.MAX_VALUE : partition.expireItems(shard.nowNanos());
    }

    // ---- Snapshots and damage

    /**
     * Returns whether a snapshot at this LSN is useful. It is not if the replica has passed that
     * LSN, or if the log is truncated above it, since the entries in between would be missing.
     */
    public boolean canUseSnapshot(long snapshotLsn) {
        return !group.leads()
                && snapshotLsn >= group.baseLsn()
                && (lacksItems || snapshotLsn > group.committedLsn());
    }

    /**
     * Installs a snapshot that is complete and on disk.
     *
     * @return false if the snapshot has become useless
     */
    public boolean install(long lsn, byte[] encodedState) {
        if (!group.isRebuiltBy(lsn)) {
            host.markNoStore(id());
            return false;
        }
        lacksItems = false;
        partition = new Partition(descriptor, this, shard.itemCache(id()), lsn, encodedState);
        PartitionState state = PartitionState.decode(encodedState);
        initFreshness(lsn, state.appliedBallot());
        group.onSnapshotInstalled(lsn, state.appliedBallot(), configuration(state));
        host.joined(replica);
        shard.wake(replica);
        return true;
    }

    /** Stops the replica if the events just handled have found a defect. */
    public void stopIfDefective() {
        String found = defect;
        defect = null;
        if (found != null && !replica.stopped()) {
            replica.fail();
            shard.port().replicaStopped(descriptor.group(), found);
        }
    }

    /**
     * Turns the replica into a log replica. It also writes the no-store position, so that its items
     * do not count as intact after a restart.
     */
    public void becomeLogReplica() {
        Invariants.check(
                lacksItems || partition.committedLsn() < group.committedLsn(),
                "a log replica gives up only items that its log cannot bring up to date",
                partition.committedLsn(),
                group.committedLsn());
        host.forgetSnapshot(id());
        discardItems();
        host.markNoStore(id());
        shard.wake(replica);
    }

    /** Discards the items, which the first chunk of a snapshot is about to replace. */
    public void discardForSnapshot(long snapshotLsn) {
        Invariants.check(
                lacksItems || snapshotLsn > partition.committedLsn(),
                "items are given up only for newer ones",
                snapshotLsn,
                partition.committedLsn());
        discardItems();
    }

    /**
     * Discards the items. The change log outlasts them, so it gets the LSN up to which it is
     * complete.
     */
    private void discardItems() {
        lacksItems = true;
        host.forgetSplits(replica);
        partition
                .committed()
                .endOfChanges()
                .ifPresent(end -> shard.port().appendToChangeLog(id(), end));
        changes.itemsLost();
        partition.close();
        wakeReads();
        group.loseStore();
    }

    private GroupId id() {
        return descriptor.group();
    }

    // ---- PartitionHost

    @Override
    public OptionalLong propose(byte[] command) {
        boolean hasSpace = !CommandCodec.needsFreeSpace(command) || !diskIsFull();
        if (!hasSpace
                || !shard.backPressure().acceptsProposals()
                || !shard.logs().tryCharge(replica, command.length)) {
            return OptionalLong.empty();
        }
        OptionalLong lsn = group.propose(command);
        if (lsn.isPresent()) {
            host.onProposed(id(), lsn.getAsLong());
            replica.flushLater();
        }
        return lsn;
    }

    @Override
    public void flushLater() {
        replica.flushLater();
    }

    @Override
    public int featureLevel() {
        return shard.port().featureLevel();
    }

    @Override
    public void accessed(PlacementKey key, boolean writes) {
        SplitLimits limits = shard.port().splitLimits();
        if (heat.isWindowOver(limits, shard.nowNanos())) {
            int level = shard.port().featureLevel();
            host.onSplitFinding(
                    heat.endWindow(
                            limits, partition.descriptor().range(), level, shard.nowNanos()));
        }
        heat.count(key, writes);
    }

    /** Resets the heat after a split: the load of the whole partition says nothing about a part. */
    public void resetHeat() {
        heat = new Heat(descriptor, shard.nowNanos());
    }

    private boolean diskIsFull() {
        return shard.fullDisks().lacksSpace(replica.group(), shard.nowNanos());
    }

    @Override
    public PartitionResponse notProposed() {
        return diskIsFull() ? PartitionHost.DISK_FULL : PartitionHost.NOT_PROPOSED;
    }

    @Override
    public void expediteStore(Urgency urgency) {
        shard.port().expediteStore(urgency);
    }

    @Override
    public boolean holdsLease() {
        return group.holdsLease(shard.nowNanos());
    }

    @Override
    public boolean servesEventualReads() {
        long now = shard.nowNanos();
        boolean upToDate =
                group.leads()
                        ? partition.serves()
                        : group.isConnectedToLeader(now)
                                && freshness.hasAllOf(group.leaderBallot());
        if (upToDate) {
            freshness.renew(now);
        }
        return freshness.within(shard.timing().eventualReadNanos(), now);
    }

    @Override
    public Optional<NodeId> leader() {
        Ballot ballot = group.leaderBallot();
        return ballot.equals(Ballot.NONE) ? Optional.empty() : Optional.of(ballot.owner());
    }

    @Override
    public void read(byte[] key, Consumer<byte @Nullable []> then, Runnable damaged) {
        shard.port()
                .readStore(
                        key,
                        then,
                        detail -> {
                            damaged(detail);
                            damaged.run();
                        });
    }

    @Override
    public void read(ChainedReads reads, Caller caller, Runnable then, Runnable damaged) {
        Tenant tenant =
                caller instanceof RemoteCaller remote
                        ? remote.tenantAt(shard.nowNanos())
                        : Tenant.NONE;
        shard.port()
                .readStore(
                        reads,
                        tenant,
                        then,
                        detail -> {
                            damaged(detail);
                            damaged.run();
                        });
    }

    @Override
    public VectorCache vectorCache() {
        return shard.port().vectorCache();
    }

    @Override
    public void scan(
            byte[] from, byte @Nullable [] to, boolean forward, Collector collector, ScanEnd end) {
        shard.port()
                .scanStore(
                        new ShardPort.StoreScan(
                                new StoreRange(from, Objects.requireNonNull(to)),
                                forward,
                                collector,
                                end.account()),
                        () -> {
                            shard.wake(replica); // A new leader may know its indexes only now.
                            end.done();
                        },
                        detail -> {
                            damaged(detail);
                            end.damaged();
                        });
    }

    @Override
    public long baseLsn() {
        return group.baseLsn();
    }

    @Override
    public LogEntry logEntry(long lsn) {
        return group.entry(lsn);
    }

    @Override
    public void readChangeLog(
            long afterLsn, long toLsn, StreamPageBuilder page, LongConsumer then) {
        changes.read(afterLsn, toLsn, page, then);
    }

    @Override
    public long collectionBytesMax() {
        return shard.collectionBytesMax();
    }

    @Override
    public double load() {
        return shard.calls().load(shard.nowNanos());
    }

    @Override
    public long wallClockMillis() {
        return shard.port().wallClockMillis();
    }

    @Override
    public ExpiryClock expiryClock() {
        return shard.port()
                .movedClock(new TableId(descriptor.tableId()))
                .orElseGet(() -> ExpiryClock.atMillis(wallClockMillis()));
    }

    @Override
    public @Nullable ClockJumps clockJumps() {
        return shard.clockJumps();
    }

    @Override
    public long maxClosedMicros() {
        SpoolPort spool = shard.spool();
        return spool == null ? 0 : shard.wallClockMicros() - spool.closeLagMicros();
    }

    @Override
    public boolean hasTimedOut(Caller caller) {
        return caller instanceof RemoteCaller remote && remote.hasTimedOut(shard.nowNanos());
    }

    @Override
    public void onLockWait(Caller caller) {
        if (caller instanceof RemoteCaller remote) {
            remote.timer().await(CallTimer.Wait.LOCK, shard.nowNanos());
        }
    }

    @Override
    public void onProposed(Caller caller) {
        if (caller instanceof RemoteCaller remote) {
            shard.timers().onProposed(remote.timer(), shard.nowNanos());
        }
    }

    @Override
    public void answer(Caller caller, PartitionResponse response) {
        if (caller instanceof InternalCaller own) {
            own.answered(response);
            return;
        }
        if (!(caller instanceof RemoteCaller remote)) {
            throw new IllegalArgumentException("not a caller of this replica");
        }
        if (response instanceof PartitionResponse.Written
                || response instanceof PartitionResponse.Finished) {
            replica.indexes().reportProgress();
        }
        PartitionResponse sent =
                !remote.tenant().hasDeadline()
                                && response instanceof PartitionResponse.Written written
                        ? written.withIndexes(List.of())
                        : response;
        shard.calls().countWork(caller.account(), response);
        ReplicaCaps.ExaminedCall examined = remote.examined();
        if (examined != null && caps != null) {
            shard.spareCapacity()
                    .onAnswer(
                            remote.address(),
                            ConsumedUnits.of(examined.request(), sent),
                            shard.nowNanos());
            sent = caps.answer(examined, sent, heat, shard.nowNanos());
        }
        BatchAnswers.Slot slot = remote.slot();
        PartitionResponse combined = slot == null ? sent : slot.fill(sent);
        if (combined != null) {
            if (!(response
                    instanceof PartitionResponse.ToReadChanges)) { // These may wait by request.
                shard.timers()
                        .end(
                                remote.timer(),
                                remote.address(),
                                remote.callId(),
                                remote.tenant(),
                                shard.nowNanos());
            }
            shard.send(remote.address(), new Message.PartitionAnswer(remote.callId(), combined));
        }
    }

    @Override
    public void corrupt(byte[] key, String detail) {
        if (shard.nowNanos() - reportAtNanos >= 0) {
            reportAtNanos = shard.nowNanos() + REPORT_EVERY_NANOS;
            shard.port().undecodable(id(), key, detail);
        }
        if (StoreKey.isRow(key)) {
            damaged(detail); // A leader needs its group's rows, and another one may decode them.
        }
    }

    @Override
    public void retryLater(Runnable again) {
        Ballot ballot = group.leaderBallot();
        host.retryLater(() -> {
            if (group.leads() && group.leaderBallot().equals(ballot)) {
                again.run();
            }
        });
    }

    @Override
    public void itemExpired() {
        shard.port().itemExpired(new TableId(descriptor.tableId()));
    }

    @Override
    public void evaluationFailed(Throwable cause) {
        shard.port().evaluationFailed(descriptor.group(), cause);
    }

    /** Reports that a read has met damage, which starts a repair. */
    public void damaged(String detail) {
        host.damaged(replica, detail);
    }
}
