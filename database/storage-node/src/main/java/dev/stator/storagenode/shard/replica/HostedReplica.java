package dev.stator.storagenode.shard.replica;

import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupPort;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.LogPages;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.RecoveredReplica;
import dev.stator.replication.ReplicationGroup;
import dev.stator.replication.RetainedLog;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.context.TickScheduler;
import dev.stator.storagenode.shard.context.WakeQueue;
import dev.stator.storagenode.shard.log.Checkpoints;
import dev.stator.storagenode.shard.log.LogBudget;
import dev.stator.storagenode.shard.log.WalWrites;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A replica of a partition on this node, as a member of its replication group: its log, its votes
 * and its messages. Committed entries go to its {@link ReplicaStorage}.
 */
public final class HostedReplica
        implements GroupPort,
                Checkpoints.Checkpointable,
                LogBudget.LogOwner,
                WalWrites.Writer,
                TickScheduler.Tickable {
    private final ShardContext shard;
    private final ReplicaHost host;

    /** The descriptor with the range that the partition had before any split. */
    private final ReplicaDescriptor descriptor;

    private final ReplicationGroup group;
    private final IndexMaintenance indexes;
    private final ReplicaStorage storage;
    private final WakeQueue.Link link = new WakeQueue.Link(this);
    private final LogBudget.Share logShare;
    private final long openedNanos;
    private long recordsPersisted;

    /** How far the change log reached at the last checkpoint; see {@link ReplicaRecord.Hosted}. */
    private long changeLogLsn;

    private boolean wantsFlush;
    private boolean stopped;
    private boolean hasFailed;

    private HostedReplica(
            ShardContext shard,
            ReplicaHost host,
            ReplicaDescriptor descriptor,
            ReplicationGroup.Origin origin,
            StorePosition position) {

        this.shard = shard;
        this.host = host;
        this.descriptor = descriptor;
        this.openedNanos = shard.nowNanos();
        this.logShare = shard.logs().new Share();
        this.indexes = new IndexMaintenance(this, shard, host.backlogs());
        this.group = new ReplicationGroup(origin, shard.limits(), shard.leases(), this);
        this.storage = new ReplicaStorage(shard, host, this, position);
    }

    /**
     * Creates a replica from what the WAL and the store have of it.
     *
     * @param durable the replica's log, or null if the replica is new
     */
    public static HostedReplica open(
            ShardContext shard,
            ReplicaHost host,
            ReplicaDescriptor descriptor,
            @Nullable RecoveredReplica durable,
            StorePosition position) {
        RecoveredReplica log = durable == null ? new RecoveredReplica() : durable;
        return new HostedReplica(
                shard, host, descriptor, origin(descriptor, log, durable != null), position);
    }

    private static ReplicationGroup.Origin origin(
            ReplicaDescriptor descriptor, RecoveredReplica log, boolean recovered) {
        return new ReplicationGroup.Origin(
                descriptor.group(), descriptor.members(), log, recovered);
    }

    /**
     * Creates an initial member of a group that was split off at an LSN. Its log begins at that
     * LSN.
     */
    public static HostedReplica child(
            ShardContext shard, ReplicaHost host, ReplicaDescriptor descriptor, long lsn) {
        RecoveredReplica log = new RecoveredReplica();
        log.replay(new GroupRecord.Checkpoint(Ballot.NONE, lsn, Ballot.NONE, List.of()));
        return new HostedReplica(
                shard, host, descriptor, origin(descriptor, log, false), StorePosition.NO_STORE);
    }

    public void startAsChild() {
        group.loseStore();
        group.checkpoint();
    }

    /** Starts the replica from the store's position. The shard must have registered it. */
    public void start(StorePosition position) {
        storage.start(position);
    }

    /** Starts a replica of which the node has lost everything, its votes included. */
    public void startWithoutLog() {
        storage.startWithoutItems();
        group.loseLog();
    }

    /**
     * Starts a replica that joins an existing group.
     *
     * @param before the promise and LSN that the node's previous replica of the group has left
     */
    public void join(ReplicaRecord.Removal before) {
        storage.startWithoutItems();
        group.join(before.promised(), before.lsn(), shard.nowNanos());
    }

    /** Changes the group's members, if this replica leads. */
    public void changeMembers(List<Member> wanted) {
        group.changeMembers(wanted, shard.nowNanos());
        shard.wake(this);
        flushLater();
    }

    /** Returns the descriptor with the range that the partition has in an encoded state. */
    public ReplicaDescriptor descriptorAt(byte[] state) {
        return PartitionState.decode(state).splits().narrow(descriptor);
    }

    /** Returns when the replica was created or recovered in this incarnation of the node. */
    public long openedNanos() {
        return openedNanos;
    }

    public LogBudget.Share logShare() {
        return logShare;
    }

    public IndexMaintenance indexes() {
        return indexes;
    }

    public ReplicaStorage storage() {
        return storage;
    }

    public Partition partition() {
        return storage.partition();
    }

    /** Returns whether the replica can take calls: it has not stopped, and it has its items. */
    public boolean isUsable() {
        return !stopped && storage.hasItems();
    }

    @Override
    public GroupId id() {
        return descriptor.group();
    }

    public ReplicaDescriptor descriptor() {
        return descriptor;
    }

    public ReplicationGroup group() {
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

    public void transferLeadership(long nowNanos) {
        group.transferLeadership(nowNanos);
        shard.wake(this);
    }

    @Override
    public RetainedLog retainedLog() {
        return group.retainedLog();
    }

    @Override
    public long forceTruncation(long nowNanos) {
        long before = group.logSizeBytes();
        group.forceTruncation(nowNanos);
        long freedBytes = before - group.logSizeBytes();
        if (freedBytes > 0) {
            logShare.update(this);
            shard.wake(this); // The followers must learn of the truncation.
        }
        return freedBytes;
    }

    /** Stops the replica because of a defect. One that has only been removed has not failed. */
    public void fail() {
        hasFailed = true;
        stop();
    }

    public boolean hasFailed() {
        return hasFailed;
    }

    /** Stops the replica for good: it neither votes nor answers. The group goes on without it. */
    public void stop() {
        if (!stopped) {
            group.resign(shard.nowNanos());
            partition().close();
            storage.wakeReads();
            host.forgetSnapshot(id());
            host.forgetSplits(this);
            host.backlogs().forget(id());
            stopped = true;
            logShare.update(this);
        }
    }

    // ---- Events from the shard

    public void onMessage(NodeId from, GroupMessage received) {
        GroupMessage message = withinBounds(received);
        if (message == null) {
            return;
        }
        group.onMessage(from, message, shard.nowNanos());
        flushLater();
        if (message instanceof GroupMessage.Accept accept
                && accept.ballot().equals(group.leaderBallot())) {
            storage.onCommitNotice(accept);
        }
    }

    /**
     * Returns the message, or null if the shard has no capacity for its entries. A new leader's
     * message is kept without entries, so that the replica follows it.
     */
    private @Nullable GroupMessage withinBounds(GroupMessage message) {
        if (message instanceof GroupMessage.Accept accept
                && !shard.backPressure().accepts(id(), accept, group.logSizeBytes())) {
            return accept.ballot().equals(group.leaderBallot()) ? null : accept.withoutEntries();
        }
        return message;
    }

    @Override
    public void onRecordPersisted() {
        if (recordsPersisted++ == 0) {
            host.logged(id());
        }
    }

    /** Wakes the replica after progress of a disk. That progress gives a follower no timed work. */
    public void wakeUnlessFollower() {
        if (leads() || isCandidate()) {
            shard.wake(this);
        }
    }

    @Override
    public void afterSync() {
        logShare.update(this); // Its tick may be far off while all replicas are awake.

        wakeUnlessFollower();
        if (!stopped) {
            group.onPersisted(recordsPersisted, shard.nowNanos());
            flushLater();
        }
    }

    @Override
    public long onTick(boolean mayStartElection) {
        if (stopped) {
            return ReplicationGroup.IDLE;
        }
        boolean feeds = indexes.advance();
        long idleNanos = group.onTick(shard.nowNanos(), mayStartElection);
        long expiryNanos = storage.expireItems();
        logShare.update(this);
        return feeds || indexes.delaysTruncation() ? 0 : Math.min(idleNanos, expiryNanos);
    }

    @Override
    public WakeQueue.Link link() {
        return link;
    }

    @Override
    public boolean isCandidate() {
        return !stopped && group.isCandidate();
    }

    public void flush() {
        if (wantsFlush) {
            partition().flush();
            indexes.committed(); // This may propose an entry.
            wantsFlush = false;
            group.flush(shard.nowNanos());
        }
    }

    /**
     * Schedules a flush after the current events, so that one message carries the entries of all of
     * them.
     */
    void flushLater() {
        if (!wantsFlush && group.leads()) {
            wantsFlush = true;
            host.flushLater(this);
        }
    }

    // ---- GroupPort

    @Override
    public void send(NodeId to, GroupMessage message) {
        if (message instanceof GroupMessage.PreVote
                && CreateReplicaRequests.isOfChild(group.configuration())) {
            unanswered(to); // The member's parent may never reach the split, and the child may need
            // its vote.
        }
        shard.send(shard.storageOf(to), new Message.Replication(descriptor.group(), message));
    }

    @Override
    public void persist(GroupRecord record) {
        ReplicaRecord written =
                record instanceof GroupRecord.Checkpoint checkpoint
                        ? new ReplicaRecord.Hosted(
                                descriptor.withMembers(group.baseMembers()),
                                checkpoint,
                                updateChangeLogLsn(checkpoint.baseLsn()))
                        : new ReplicaRecord.Progress(record);
        shard.walWrites().append(this, written, shard.nowNanos());
    }

    private long updateChangeLogLsn(long baseLsn) {
        changeLogLsn = changeLogLsnAt(baseLsn);
        return changeLogLsn;
    }

    private long changeLogLsnAt(long baseLsn) {
        return storage.changes().changeLogLsnAt(baseLsn, partition().committedLsn());
    }

    /** Takes the change log's LSN from the WAL's last checkpoint. */
    public void recoverChangeLogLsn(long lsn) {
        changeLogLsn = lsn;
    }

    /** Asks for a checkpoint if the last one could not record how far the change log reaches. */
    public void recordChangeLogEnd() {
        if (changeLogLsn == 0 && !stopped && changeLogLsnAt(group.baseLsn()) > 0) {
            shard.checkpoints().request(this, shard.nowNanos());
        }
    }

    @Override
    public LogPages pages() {
        return shard.pages();
    }

    @Override
    public void committed(LogEntry entry) {
        if (isUsable() && !host.holdsBack(this, entry)) {
            storage.apply(entry, UnaryOperator.identity());
        }
    }

    @Override
    public boolean storeKeepsUp() {
        boolean keepsUp = shard.port().storeKeepsUp();
        if (!keepsUp) {
            shard.port().expediteStore(Urgency.SOON);
        }
        return keepsUp;
    }

    @Override
    public void leadershipGained(Ballot ballot, long ballotStartLsn) {
        partition().startLeading(ballotStartLsn);
        indexes.leadershipChanged();
        host.leadershipChanged(this, ballot, true);
    }

    @Override
    public void leadershipLost(Ballot ballot) {
        partition().stopLeading();
        storage.wakeReads();
        indexes.leadershipChanged();
        host.leadershipChanged(this, ballot, false);
    }

    @Override
    public void snapshotNeeded(NodeId follower) {
        host.snapshotNeeded(this, follower);
    }

    @Override
    public void membersChanged() {
        host.leadershipChanged(this, group.leaderBallot(), true);
    }

    @Override
    public void removed(Ballot promised, long lsn) {
        host.removed(this, new ReplicaRecord.Removal(promised, lsn));
    }

    @Override
    public void logStarted() {
        storage.becomeLogReplica();
        host.joined(this);
    }

    @Override
    public void unanswered(NodeId member) {
        shard.send(
                shard.storageOf(member), CreateReplicaRequests.of(this, member, shard::newCallId));
    }

    @Override
    public long beforeTruncation(long toLsn) {
        return host.backlogs().keep(this, indexes.release(toLsn));
    }

    @Override
    public boolean hasBacklog() {
        return host.backlogs().has(id());
    }

    @Override
    public void backlogNeeded(NodeId follower) {
        host.backlogs().read(this, follower);
    }
}
