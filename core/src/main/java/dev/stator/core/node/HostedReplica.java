package dev.stator.core.node;

import dev.stator.core.format.CommandCodec;
import dev.stator.core.format.PartitionState;
import dev.stator.core.format.ReplicaRecord;
import dev.stator.core.format.StoreKey;
import dev.stator.core.partition.ChangeReading;
import dev.stator.core.partition.Partition;
import dev.stator.core.partition.PartitionHost;
import dev.stator.core.partition.PartitionHost.Urgency;
import dev.stator.core.routing.Caller;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StorePosition;
import dev.stator.core.store.StoreRange;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.core.wire.SplitMessage;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupPort;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.KeptLog;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.RecoveredReplica;
import dev.stator.replication.ReplicationGroup;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A replica of a partition on this node: joins the replication group, which orders and replicates
 * commands, with the partition, which evaluates requests into commands and applies them.
 */
final class HostedReplica
        implements GroupPort,
                PartitionHost,
                Census.Subject,
                Checkpoints.Subject,
                LogBudget.Holder,
                AwakeReplicas.Sleeper,
                LeadershipReturn.Led {
    private final StorageShard shard;

    /** With the range that the partition began with. */
    private final ReplicaDescriptor descriptor;

    private final ReplicationGroup group;
    private final IndexMaintenance indexes;
    private Partition partition;

    /** The store lacks the replica's content, until a snapshot is whole. */
    private boolean isVoid;

    private long recordsPersisted;

    private Heat heat;

    /** Whether the change log was given entries of the group in this run of the node. */
    private boolean hasLogged;

    private boolean wantsFlush;
    private boolean stopped;

    /** What was found in the midst of the present event; until it is settled no entry is taken. */
    private @Nullable Defect defect;

    private final Freshness freshness = new Freshness();
    private final WakeQueue.Link link = new WakeQueue.Link(this);

    /** Who waits for an answer, and under what identifier. */
    private record RemoteCaller(Address address, long callId) implements Caller {}

    /**
     * @param recovered whether it was there before this run of the node
     */
    HostedReplica(
            StorageShard shard,
            ReplicaDescriptor descriptor,
            @Nullable RecoveredReplica durable,
            boolean recovered,
            StorePosition position) {

        this.heat = new Heat(descriptor, shard.nowNanos());
        this.shard = shard;
        this.descriptor = descriptor;
        this.indexes = new IndexMaintenance(this, shard);
        RecoveredReplica origin = durable == null ? new RecoveredReplica() : durable;
        this.group =
                new ReplicationGroup(
                        new ReplicationGroup.Origin(
                                descriptor.group(), descriptor.members(), origin, recovered),
                        shard.limits(),
                        shard.leases(),
                        this);
        boolean isWhole = !position.isVoid() && position.appliedLsn() >= group.baseLsn();
        Partition found = isWhole ? partitionAt(position) : null;
        this.partition =
                found == null ? new Partition(descriptor, this, shard.itemCache(id())) : found;
        this.isVoid = found == null;
    }

    /** A first member of a group that was split off at an LSN: its log begins there. */
    static HostedReplica child(StorageShard shard, ReplicaDescriptor descriptor, long lsn) {
        RecoveredReplica log = new RecoveredReplica();
        log.replay(new GroupRecord.Checkpoint(Ballot.NONE, lsn, Ballot.NONE, List.of()));
        return new HostedReplica(shard, descriptor, log, false, StorePosition.VOID);
    }

    void startAsChild() {
        group.loseStore();
        group.checkpoint();
    }

    /** Null where the store's record of the position cannot be read. */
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

    /** To be called once the shard knows this replica. */
    void start(StorePosition position) {
        if (!isVoid) {
            PartitionState state = PartitionState.decode(position.state());
            holds(position.appliedLsn(), state.appliedBallot());
            group.startFrom(position.appliedLsn(), state.appliedBallot(), configuration(state));
        } else {
            if (position.appliedLsn() == 0 && !position.isVoid()) {
                markVoid(); // What cannot be read here stays: another version may read it.
            }
            group.loseStore();
        }
    }

    /** The same for a replica of which the node has lost all, its votes included. */
    void startWithoutLog() {
        isVoid = true;
        group.loseLog();
    }

    /**
     * The same for a replica that comes to a group that is there already.
     *
     * @param before what the node's last replica of the group has left
     */
    void join(ReplicaRecord.Left before) {
        isVoid = true;
        group.join(before.promised(), before.lsn(), shard.nowNanos());
    }

    /** Exchanges members where this replica leads. */
    void changeMembers(List<Member> wanted) {
        group.changeMembers(wanted, shard.nowNanos());
        shard.wake(this);
        flushLater();
    }

    boolean hasLogged() {
        return hasLogged;
    }

    boolean hasItems() {
        return !isVoid;
    }

    /** With the range that the partition has in a state. */
    ReplicaDescriptor descriptorAt(byte[] state) {
        return PartitionState.decode(state).splits().narrow(descriptor);
    }

    SplitMessage.Verdict heat() {
        return heat.verdict(shard.port().splitLimits(), shard.nowNanos());
    }

    Partition partition() {
        return partition;
    }

    IndexMaintenance indexes() {
        return indexes;
    }

    // ---- Snapshots

    /**
     * Whether a snapshot is wanted: not a late one that this replica has got past, nor one that
     * ends below what the log has cut, since the entries in between would be missing.
     */
    boolean isHelpedBy(long snapshotLsn) {
        return !group.leads()
                && snapshotLsn >= group.baseLsn()
                && (isVoid || snapshotLsn > group.committedLsn());
    }

    /**
     * A snapshot is whole and on disk.
     *
     * @return false where it is of no use any more
     */
    boolean install(long lsn, byte[] encodedState) {
        if (!group.isMadeWholeBy(lsn)) {
            markVoid();
            return false;
        }
        isVoid = false;
        partition = new Partition(descriptor, this, shard.itemCache(id()), lsn, encodedState);
        PartitionState state = PartitionState.decode(encodedState);
        holds(lsn, state.appliedBallot());
        group.onSnapshotInstalled(lsn, state.appliedBallot(), configuration(state));
        shard.joined(this);
        shard.wake(this);
        return true;
    }

    private Configuration configuration(PartitionState state) {
        return state.configuration().orElse(Configuration.first(descriptor.members()));
    }

    /** The store holds all up to this entry. */
    private void holds(long lsn, Ballot ballot) {
        freshness.committed(lsn, ballot);
        freshness.applied(lsn);
    }

    ReplicaDescriptor descriptor() {
        return descriptor;
    }

    ReplicationGroup group() {
        return group;
    }

    @Override
    public boolean stopped() {
        return stopped;
    }

    @Override
    public long logSizeBytes() {
        return group.logSizeBytes();
    }

    @Override
    public boolean checkpoint() {
        return group.checkpoint();
    }

    @Override
    public boolean leads() {
        return group.leads();
    }

    @Override
    public boolean leadsForFirst(long nowNanos) {
        return group.leadsForFirst(nowNanos);
    }

    @Override
    public void handOver(long nowNanos) {
        group.handOver(nowNanos);
        shard.wake(this);
    }

    @Override
    public KeptLog keptLog() {
        return group.keptLog();
    }

    @Override
    public long leaveBehind(long nowNanos) {
        long before = group.logSizeBytes();
        group.leaveBehind(nowNanos);
        long cut = before - group.logSizeBytes();
        if (cut > 0) {
            shard.wake(this); // The followers are to cut theirs.
        }
        return cut;
    }

    /**
     * Takes no part any more: neither votes nor answers. Whoever leads goes on without this
     * replica.
     */
    void stop() {
        if (!stopped) {
            group.resign(shard.nowNanos());
            partition.close();
            shard.snapshots().receiver().forget(id());
            shard.splits().forget(this);
            shard.backlogs().forget(id());
            stopped = true;
        }
    }

    /** Acts on what was found in the event that is done now. */
    void settleDefect() {
        Defect found = defect;
        defect = null;
        if (found == null || stopped) {
            return;
        }
        if (found.inStore()) {
            giveContentUp();
            shard.port().flushStore(() -> {});
        } else {
            stop();
        }
        shard.port().replicaStopped(descriptor.group(), found.reason());
    }

    /**
     * Gives the store's content up, there too, so that it is not taken for whole after a restart.
     * The leader is told, and sends a snapshot; the log goes on promising.
     */
    private void giveContentUp() {
        group.resign(shard.nowNanos());
        shard.snapshots().receiver().forget(id());
        markVoid();
        loseItems();
        shard.wake(this);
    }

    /** The change log outlasts the items: it is told up to where it has everything. */
    void loseItems() {
        isVoid = true;
        shard.splits().forget(this);
        partition.endOfChanges().ifPresent(end -> shard.port().keepInLog(id(), end));
        partition.close();
        group.loseStore();
    }

    private void markVoid() {
        shard.port().applyToStore(StorePosition.voiding(id()));
    }

    /** The node's whole store is lost, whatever this replica had there. */
    void storeLost() {
        if (!stopped) {
            giveContentUp();
        }
    }

    // ---- Events from the shard

    void onMessage(NodeId from, GroupMessage received) {
        GroupMessage message = withinBounds(received);
        if (message == null) {
            return;
        }
        group.onMessage(from, message, shard.nowNanos());
        flushLater();
        if (message instanceof GroupMessage.Accept accept
                && accept.ballot().equals(group.leaderBallot())) {
            long now = shard.nowNanos();
            freshness.leaderSaid(
                    accept.ballot(), accept.committedLsn(), group.hearsLeader(now), now);
        }
    }

    /** Null where the shard takes no entries. A new leader is followed all the same. */
    private @Nullable GroupMessage withinBounds(GroupMessage message) {
        if (message instanceof GroupMessage.Accept accept
                && !shard.intake().takes(accept, group.logSizeBytes())) {
            return accept.ballot().equals(group.leaderBallot()) ? null : accept.withoutEntries();
        }
        return message;
    }

    void onCall(Address from, Message.PartitionCall call) {
        shard.snapshots().pace().onTraffic(shard.nowNanos());
        boolean waits =
                call.request() instanceof PartitionRequest.Range
                        && shard.port()
                                .awaitIndex(
                                        new TableId(descriptor.tableId()),
                                        () -> handle(from, call));
        if (!waits) {
            handle(from, call);
        }
    }

    /** Whether it has a partition to ask: not after it has stopped, nor while it is refilled. */
    boolean isUsable() {
        return !stopped && !isVoid;
    }

    private void handle(Address from, Message.PartitionCall call) {
        if (!isUsable()) {
            send(from, new Message.PartitionAnswer(call.callId(), new PartitionResponse.NotHere()));
        } else {
            partition.handle(new RemoteCaller(from, call.callId()), call.request());
        }
    }

    void onRecordPersisted() {
        if (recordsPersisted++ == 0) {
            shard.tenants().logged(id());
        }
    }

    void afterSync() {
        if (!stopped) {
            group.onPersisted(recordsPersisted, shard.nowNanos());
            flushLater();
        }
    }

    void onApplied(long lsn) {
        if (!isVoid) {
            partition.applied(lsn);
            freshness.applied(lsn);
            indexes.advance();
        }
    }

    @Override
    public long onTick(boolean mayCampaign) {
        if (stopped) {
            return ReplicationGroup.ASLEEP;
        }
        boolean feeds = indexes.advance();
        long idleNanos = group.onTick(shard.nowNanos(), mayCampaign);
        long expiryNanos = !isVoid ? partition.expireItems(shard.nowNanos()) : Long.MAX_VALUE;
        return feeds || indexes.holdsCut() ? 0 : Math.min(idleNanos, expiryNanos);
    }

    @Override
    public WakeQueue.Link link() {
        return link;
    }

    @Override
    public boolean campaigns() {
        return !stopped && group.campaigns();
    }

    void flush() {
        if (wantsFlush) {
            indexes.committed(); // Which may propose something.
            wantsFlush = false;
            group.flush(shard.nowNanos());
        }
    }

    /** Once what has come with this one is done, so that one message tells of all. */
    private void flushLater() {
        if (!wantsFlush && group.leads()) {
            wantsFlush = true;
            shard.flushLater(this);
        }
    }

    // ---- GroupPort

    @Override
    public void send(NodeId to, GroupMessage message) {
        if (message instanceof GroupMessage.Inquiry
                && Invitations.isOfChild(group.configuration())) {
            unanswered(to); // Its parent may not come to the split, and its vote may be needed.
        }
        send(shard.storageOf(to), new Message.Replication(descriptor.group(), message));
    }

    private void send(Address to, Message message) {
        shard.port().send(new Envelope(shard.address(), to, message));
    }

    @Override
    public void persist(GroupRecord record) {
        ReplicaRecord written =
                record instanceof GroupRecord.Checkpoint checkpoint
                        ? new ReplicaRecord.Hosted(
                                descriptor.withMembers(group.baseMembers()), checkpoint)
                        : new ReplicaRecord.Progress(record);
        shard.appendLog(this, written);
    }

    @Override
    public void committed(LogEntry entry) {
        if (isUsable() && !shard.splits().holdsBack(this, entry)) {
            apply(entry, UnaryOperator.identity());
        }
    }

    /**
     * @param fitted makes of the entry's batch what this node's store is to take
     */
    void apply(LogEntry entry, UnaryOperator<StoreBatch> fitted) {
        if (stopped || defect != null || isVoid) {
            return; // What follows an entry that was not applied cannot be applied either.
        }
        StoreBatch effects;
        try {
            effects = partition.apply(entry);
        } catch (RuntimeException e) { // Every replica meets the same entry, also after a restart.
            shard.port().applyFailed(id(), e);
            note(new Defect("entry " + entry + " cannot be applied: " + e.getMessage(), false));
            return;
        }
        StoreBatch batch = fitted.apply(effects);
        freshness.committed(entry.lsn(), entry.ballot());
        shard.port().applyToStore(batch);
        hasLogged |= batch.logged().isPresent();
        shard.snapshots().pace().onCommitted(id(), entry.lsn(), shard.nowNanos());
        Urgency urgency = partition.urgency();
        if (urgency != null) {
            hastenStore(urgency);
        }
    }

    @Override
    public void leadershipGained(Ballot ballot, long ballotStartLsn) {
        partition.startLeading(ballotStartLsn);
        indexes.leadershipChanged();
        shard.leadershipChanged(this, ballot, true);
    }

    @Override
    public void leadershipLost(Ballot ballot) {
        partition.stopLeading();
        indexes.leadershipChanged();
        shard.leadershipChanged(this, ballot, false);
    }

    @Override
    public void snapshotNeeded(NodeId follower) {
        shard.snapshots().sender().offer(this, follower);
    }

    @Override
    public void membersChanged() {
        shard.leadershipChanged(this, group.leaderBallot(), true);
    }

    @Override
    public void removed(Ballot promised, long lsn) {
        shard.removed(this, new ReplicaRecord.Left(promised, lsn));
    }

    @Override
    public void logStarted() {
        giveContentUp();
        shard.joined(this);
    }

    @Override
    public void unanswered(NodeId member) {
        send(shard.storageOf(member), Invitations.of(this, member, shard::newCallId));
    }

    @Override
    public long cuts(long toLsn) {
        return shard.backlogs().keep(this, indexes.release(toLsn));
    }

    @Override
    public boolean hasBacklog() {
        return shard.backlogs().has(id());
    }

    @Override
    public void backlogNeeded(NodeId follower) {
        shard.backlogs().read(this, follower);
    }

    // ---- PartitionHost

    @Override
    public OptionalLong propose(byte[] command) {
        boolean hasRoom = !CommandCodec.needsRoom(command) || !diskIsFull();
        if (!hasRoom
                || !shard.intake().takesProposals()
                || !shard.logs().takes(this, command.length)) {
            return OptionalLong.empty();
        }
        OptionalLong lsn = group.propose(command);
        if (lsn.isPresent()) {
            shard.snapshots().pace().onProposed(id(), lsn.getAsLong(), shard.nowNanos());
            flushLater();
        }
        return lsn;
    }

    @Override
    public void accessed(PlacementKey key, boolean writes) {
        SplitLimits limits = shard.port().splitLimits();
        if (heat.isWindowOver(limits, shard.nowNanos())) {
            shard.reports().found(heat.endWindow(limits, shard.nowNanos()));
        }
        heat.count(key, writes);
    }

    /** What was asked of the whole says nothing of the part. */
    void coolDown() {
        heat = new Heat(descriptor, shard.nowNanos());
    }

    /** Tables can be deleted all the same, which makes room. */
    private boolean diskIsFull() {
        return shard.port().diskIsFull() && !id().equals(GroupId.SYSTEM);
    }

    @Override
    public PartitionResponse notProposed() {
        return diskIsFull() ? PartitionHost.DISK_FULL : PartitionHost.super.notProposed();
    }

    @Override
    public void hastenStore(Urgency urgency) {
        shard.port().hastenStore(urgency);
    }

    @Override
    public boolean holdsLease() {
        return group.holdsLease(shard.nowNanos());
    }

    @Override
    public boolean servesEventually() {
        long now = shard.nowNanos();
        boolean upToDate =
                group.leads()
                        ? partition.serves()
                        : group.exchangesWithLeader(now)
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
    public void scan(
            byte[] from, byte @Nullable [] to, boolean forward, Collector collector, ScanEnd end) {
        shard.port()
                .scanStore(
                        new ShardPort.StoreScan(
                                new StoreRange(from, Objects.requireNonNull(to)),
                                forward,
                                collector),
                        () -> {
                            shard.wake(this); // A new leader may know its indexes only now.
                            end.done();
                        },
                        detail -> {
                            damaged(detail);
                            end.damaged();
                        });
    }

    @Override
    public long forgottenLsn() {
        return group.baseLsn();
    }

    @Override
    public LogEntry remembered(long lsn) {
        return group.entry(lsn);
    }

    @Override
    public void readLog(long afterLsn, long toLsn, ChangeReading page, LongConsumer then) {
        shard.port()
                .readLog(
                        descriptor.group(),
                        afterLsn,
                        toLsn,
                        new ChangeCollector(page),
                        complete -> then.accept(complete == ShardPort.NOT_IN_LOG ? 0 : complete));
    }

    @Override
    public long collectionBytesMax() {
        return shard.collectionBytesMax();
    }

    @Override
    public long wallClockMillis() {
        return shard.port().wallClockMillis();
    }

    @Override
    public void answer(Caller caller, PartitionResponse response) {
        if (caller instanceof OwnCaller own) {
            own.answered(response);
            return;
        }
        if (!(caller instanceof RemoteCaller(Address address, long callId))) {
            throw new IllegalArgumentException("not a caller of this replica");
        }
        if (response instanceof PartitionResponse.Written
                || response instanceof PartitionResponse.Finished) {
            indexes.tellProgress();
        }
        send(address, new Message.PartitionAnswer(callId, response));
    }

    @Override
    public void corrupt(byte[] key, String detail) {
        damaged(detail);
    }

    @Override
    public void evaluationFailed(Throwable cause) {
        shard.port().evaluationFailed(descriptor.group(), cause);
    }

    /**
     * Gives up the store's content once the present event is done: the one who found the damage is
     * in the middle of something. Nothing new where it is given up already.
     */
    @Override
    public void damaged(String detail) {
        if (!isVoid) {
            note(new Defect("damaged content in the store: " + detail, true));
        }
    }

    private void note(Defect found) {
        if (defect == null) {
            defect = found;
            shard.onDefect(this);
        }
    }

    // ---- Census.Subject

    @Override
    public GroupId id() {
        return descriptor.group();
    }

    @Override
    public boolean countable() {
        return isUsable() && partition.serves() && !descriptor.group().equals(GroupId.SYSTEM);
    }

    @Override
    public long ballotRound() {
        return group.leaderBallot().round();
    }

    @Override
    public long appliedLsn() {
        return partition.appliedLsn();
    }

    @Override
    public StoreRange items() {
        return StoreKey.itemsOf(descriptor.tableId(), partition.descriptor().range());
    }

    @Override
    public SequencedMap<String, StoreRange> localIndexes() {
        return StoreKey.localIndexesOf(partition.descriptor());
    }
}
