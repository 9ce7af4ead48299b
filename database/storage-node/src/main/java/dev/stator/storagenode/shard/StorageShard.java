package dev.stator.storagenode.shard;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.items.PartitionResponse.NotLeader;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.messages.StreamRepairMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubOrder;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.Leases;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import dev.stator.replication.ReplicationGroup;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.hosting.HostedReplicas;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.shard.recovery.LoggedReplicas;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.scrub.Scrubber;
import dev.stator.storagenode.shard.spool.FullCopies;
import dev.stator.storagenode.shard.spool.Watermarks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One shard of a storage node: many replicas with one owner thread, and the leases between that
 * thread and the same shard of the other nodes. All nodes of a cluster have the same number of
 * shards, and a group is in the same shard on every node.
 *
 * <p>This class takes the events and dispatches them to the parts that {@link ShardParts} creates.
 * Each event carries the time. The effects of several events are written and sent together at
 * {@link #flush}. Only replicas with work in flight get ticks, so an idle one costs memory only.
 */
public final class StorageShard {
    private final ShardContext shard;
    private final ShardParts parts;
    private final HostedReplicas replicas;

    public StorageShard(ShardSetup setup, ShardPort port, long nowNanos) {
        this.shard = new ShardContext(setup, port, nowNanos);
        this.parts = new ShardParts(shard);
        this.replicas = parts.replicas;
    }

    // ---- Start

    /** Returns the object that takes the records of the WAL before {@link #start}. */
    public LoggedReplicas logged() {
        return replicas.logged();
    }

    /** Starts the recovered replicas from the positions that the store has. */
    public void start(Map<Long, StorePosition> positions, long now) {
        shard.beginEvent(now);
        replicas.start(positions);
    }

    public boolean isStarted() {
        return replicas.isStarted();
    }

    /** Creates an initial member of a new group, unless the replica exists or was dropped. */
    public void host(ReplicaDescriptor descriptor) {
        replicas.host(descriptor);
    }

    // ---- Events

    /**
     * Handles a message. One that comes before the start is dropped, and its sender retries: until
     * its log is replayed, a replica must neither answer nor appear absent.
     */
    public void onMessage(Envelope envelope, long now) {
        shard.beginEvent(now);
        if (!replicas.isStarted()) {
            return;
        }
        Address from = envelope.from();
        switch (envelope.message()) {
            case Message.Replication(GroupId group, var message) ->
                    onGroupMessage(from, group, message);
            case Message.BetweenNodes(NodeMessage message) -> onNodeMessage(from.node(), message);
            case Message.DiskFull(boolean isFull) ->
                    shard.fullDisks().onReport(from.node(), isFull, now);
            case Message.PartitionCall call -> onCall(from, call);
            case MetadataMessage.PushRoutes(var ofSystem) ->
                    ofSystem.forEach(parts.reports.sender()::setSystemRoute);
            case MetadataMessage.GroupsEnded(var groups) -> replicas.tombstones().onEnded(groups);
            case Message.HostReplica(long callId, ReplicaDescriptor descriptor) -> {
                replicas.host(descriptor);
                if (from.role() != Address.Role.STORAGE) { // The replica itself answers a leader.
                    answerWhenDurable(from, new Message.ReplicaHosted(callId, descriptor.group()));
                }
            }
            case Message.DropReplica(long callId, GroupId group) ->
                    replicas.drop(
                            group,
                            Optional.empty(),
                            () ->
                                    answerWhenDurable(
                                            from, new Message.ReplicaDropped(callId, group)));
            case MembershipMessage.JoinGroup(var descriptor) -> replicas.join(descriptor);
            case MembershipMessage.ChangeMembers(GroupId group, var members) ->
                    Optional.ofNullable(replicas.find(group))
                            .ifPresent(replica -> replica.changeMembers(members));
            case MembershipMessage.NotifyRemoved(GroupId group, NodeId node) ->
                    Optional.ofNullable(replicas.find(group))
                            .ifPresent(replica -> replica.group().notifyRemoved(node));
            case SplitMessage.HostChild(var descriptor, long lsn) ->
                    replicas.hostChild(descriptor, lsn);
            case SplitMessage.SplitPartition split ->
                    replicas.member(split.group())
                            .ifPresent(replica -> parts.splitRequests.add(replica, from, split));
            case IndexMessage index -> onIndexMessage(from, index);
            case StreamRepairMessage repair -> parts.streamRepairer.onMessage(from, repair);
            case Message.Scrub(var scrub) ->
                    scrubber().ifPresent(each -> each.onMessage(from, scrub));
            case SnapshotMessage snapshot ->
                    parts.snapshots.onMessage(
                            replicas.find(snapshot.group()), from, snapshot, shard.nowNanos());
            default ->
                    throw new IllegalArgumentException(
                            "not a message for a storage node: " + envelope);
        }
    }

    private void onCall(Address from, Message.PartitionCall call) {
        HostedReplica replica = replicas.find(call.group());
        if (replica == null || !replica.isUsable()) {
            replicas.absent()
                    .handle(
                            call,
                            response ->
                                    shard.send(from, new PartitionAnswer(call.callId(), response)));
        } else if (from.role() == Address.Role.ADMIN
                && from.node().equals(shard.address().node())
                && replica.leads()
                && !call.isOfTerm(replica.group().leaderBallot().round())) {
            // A later auto-admin may have declared that the groups in this write have ended.
            shard.send(from, new PartitionAnswer(call.callId(), new NotLeader(Optional.empty())));
        } else {
            replica.storage().onCall(from, call);
            expediteElection(replica);
        }
    }

    /**
     * Lets a leaderless group for which a caller waits hold its election before the idle groups.
     */
    private void expediteElection(@Nullable HostedReplica replica) {
        if (replica != null
                && shard.scheduler().hasBacklog()
                && !replica.group().reachesLeader(shard.nowNanos())
                && parts.leadership.mayStartElection()) {
            shard.scheduler().tickNow(replica, shard.nowNanos());
        }
    }

    private void onGroupMessage(Address from, GroupId group, GroupMessage message) {
        HostedReplica replica = replicas.find(group);
        if (replica == null) {
            message.answerWithoutReplica(shard.address().node())
                    .ifPresent(answer -> shard.send(from, new Message.Replication(group, answer)));
        } else if (!replica.stopped()) {
            shard.wake(replica);
            replica.onMessage(from.node(), message);
            if (message instanceof GroupMessage.LeadershipTransfer transfer
                    && parts.leadership.onTransfer(replica, transfer)) {
                shard.scheduler().tickNow(replica, shard.nowNanos());
            }
        }
    }

    private void onIndexMessage(Address from, IndexMessage message) {
        HostedReplica replica = replicas.find(message.recipient());
        if (replica != null) {
            shard.wake(replica);
            replica.indexes().onMessage(from, message);
        }
    }

    private void onNodeMessage(NodeId from, NodeMessage message) {
        shard.leases()
                .onMessage(
                        from,
                        message,
                        shard.nowNanos(),
                        this::sendToNode,
                        new Leases.GroupListener() {
                            @Override
                            public void steppedDown(NodeMessage.GroupBallot resigned) {
                                HostedReplica replica = replicas.find(resigned.group());
                                if (replica != null) {
                                    shard.wake(replica);
                                    replica.group()
                                            .onSteppedDown(resigned.ballot(), shard.nowNanos());
                                }
                            }

                            @Override
                            public void withdrawn(
                                    NodeId follower, NodeMessage.GroupBallot withdrawn) {
                                HostedReplica replica = replicas.find(withdrawn.group());
                                if (replica != null) {
                                    shard.wake(replica);
                                    replica.group().onWithdrawn(follower, withdrawn.ballot());
                                }
                            }
                        });
    }

    /** Answers once all records that were appended so far are durable. */
    private void answerWhenDurable(Address to, Message message) {
        shard.walWrites().answerWhenDurable(new Envelope(shard.address(), to, message));
    }

    private void sendToNode(NodeId to, NodeMessage message) {
        shard.send(shard.storageOf(to), new Message.BetweenNodes(message));
    }

    /** Reports that the shard's first {@code records} records are durable. */
    public void onLogSynced(long records, long now) {
        shard.beginEvent(now);
        shard.timers().onSynced(records, now);
        shard.walWrites().onSynced(records);
    }

    /** Runs a completion of the port as an event. */
    public void resume(Runnable then, long now) {
        shard.beginEvent(now);
        then.run();
    }

    /** Reports that the store has applied the group's log up to the LSN. */
    public void onStoreApplied(GroupId group, long lsn, long now) {
        shard.beginEvent(now);
        HostedReplica replica = replicas.find(group);
        if (replica != null && !replica.stopped()) {
            replica.wakeUnlessFollower();
            if (parts.splits.onApplied(replica, lsn)) {
                if (parts.leadership.mayStartElection()) {
                    shard.scheduler().tickNow(replica, now);
                }
            } else {
                replica.storage().onApplied(lsn);
                parts.leadership.onApplied(replica);
            }
        }
    }

    /** Reports that the store has these groups' logs on disk up to these LSNs. */
    public void onStoreFlushed(Map<Long, Long> lsns, long now) {
        shard.beginEvent(now);
        shard.checkpoints().onFlushed();
        onPartFlushed(lsns, now);
    }

    /**
     * Reports a flush for some of its groups, ahead of {@link #onStoreFlushed}. It wakes only those
     * that the flush has advanced.
     */
    public void onPartFlushed(Map<Long, Long> lsns, long now) {
        shard.beginEvent(now);
        lsns.forEach((id, lsn) -> {
            HostedReplica replica = replicas.find(new GroupId(id));
            if (replica != null && !replica.stopped() && replica.group().onFlushed(lsn)) {
                shard.wake(replica);
            }
        });
    }

    /**
     * Asks for the group's state in the WAL's current segment, so that an old segment can be
     * deleted.
     */
    public void checkpoint(GroupId group, long now) {
        shard.beginEvent(now);
        HostedReplica replica = replicas.find(group);
        // A replica that joins has only a tombstone until it has its first log.
        if (!replicas.tombstones().checkpoint(group) && replica != null) {
            shard.checkpoints().request(replica, now);
        }
    }

    /** Has the partitions of these tables look for expired items at once. */
    public void onClockMoved(Set<TableId> tables, long now) {
        shard.beginEvent(now);
        for (HostedReplica replica : replicas.byGroup().values()) {
            if (tables.contains(new TableId(replica.descriptor().tableId()))) {
                replica.partition().onClockMoved();
                replica.wakeUnlessFollower();
            }
        }
    }

    /** Takes the cluster's new list of nodes. */
    public void onNodes(List<ClusterNode> nodes) {
        shard.peers().setNodes(nodes);
        parts.reports.sender().setNodes(nodes);
    }

    /** Gives the spool the watermarks of the shard's leaders. */
    public void emitWatermarks(Watermarks.Order order, long now) {
        shard.beginEvent(now);
        replicas.emitWatermarks(order);
    }

    /** Takes the present orders for full copies of the shard's groups. */
    public void orderFullCopies(
            List<ArchiveOrders.FullCopyOrder> orders, FullCopies.Listener listener) {
        if (parts.fullCopies != null) {
            parts.fullCopies.setOrders(orders, listener);
        }
    }

    /** Lets time pass. Call it when {@link #idleNanos} have elapsed. */
    public void onTick(long now) {
        shard.beginEvent(now);
        if (!replicas.isStarted()) {
            return;
        }
        shard.leases().onTick(now, this::sendToNode);
        checkPeers();
        ClockJumps jumps = shard.clockJumps();
        if (jumps != null) {
            jumps.onTick();
        }
        parts.leadership.onTick();
        expediteElection(replicas.find(GroupId.SYSTEM));
        shard.scheduler().onTick(now, parts.leadership.mayStartElection());
        shard.logs().onTick(replicas.all(), now);
        shard.pages().onTick(now);
        shard.parkedReads().onTick(now);
        if (shard.backPressure().walHasSpareCapacity()) {
            shard.checkpoints().onTick(now);
        }
        parts.snapshots.onTick(replicas.all());
        parts.streamRepairer.onTick();
        if (parts.scrubber != null) {
            parts.scrubber.onTick();
        }
        if (parts.fullCopies != null) {
            parts.fullCopies.onTick();
        }
        shard.cleanUpItemCaches();
        parts.reports.onTick(replicas.byGroup(), now);
    }

    /**
     * Returns the time until the next tick. An idle shard needs none until a heartbeat is due or
     * another node counts as unresponsive.
     */
    public long idleNanos(long now) {
        long idle = Math.min(shard.scheduler().idleNanos(now), shard.leases().idleNanos(now));
        idle = Math.min(idle, shard.parkedReads().idleNanos(now));
        boolean busy =
                !shard.checkpoints().isEmpty()
                        || !parts.snapshots.isIdle()
                        || !parts.streamRepairer.isIdle()
                        || (parts.scrubber != null && !parts.scrubber.isIdle())
                        || (parts.fullCopies != null && !parts.fullCopies.isIdle())
                        || parts.reports.sender().hasUpdates();
        return busy ? ShardContext.TICK_NANOS : Math.max(idle, ShardContext.TICK_NANOS);
    }

    private void checkPeers() {
        if (shard.peers().check(shard.nowNanos(), parts.reports.sender()::catchUp)) {
            shard.scheduler().wakeAll(replicas.byGroup());
        }
        shard.scheduler().wakeNext(shard.leases().isCongested(shard.nowNanos()));
    }

    /** Writes and sends the effects of the events since the last call. */
    public void flush(long now) {
        shard.beginEvent(now);
        parts.flush();
    }

    // ---- Stop

    /** Gives up every leadership, so that other nodes need not wait for leases to end. */
    public void resignAll(long now) {
        shard.beginEvent(now);
        parts.leadership.resignAll();
    }

    /** Transfers every leadership before a stop. Call it until it returns true. */
    public boolean transferLeaderships(long now) {
        shard.beginEvent(now);
        return parts.leadership.advance();
    }

    /** Releases the views of the store. No event may follow, and no read may be in flight. */
    public void close() {
        parts.snapshots.close();
    }

    // ---- Status

    /** Returns the size of all logs in memory when it was last measured. */
    public long logBytes() {
        return shard.logs().bytes();
    }

    /** Returns how busy clients keep the shard, from 0 to 1. */
    public double clientLoad(long now) {
        return shard.calls().load(now);
    }

    /** Returns the dropped replicas whose tombstones the shard still keeps. */
    public List<ReplicaDescriptor> tombstones() {
        return replicas.tombstones().descriptors();
    }

    /** Returns the bytes of keys and values that snapshots have delivered in this incarnation. */
    public long snapshotBytes() {
        return parts.snapshots.receiver().receivedBytes();
    }

    /** Returns the next groups of which the shard has a replica, in their order. */
    public List<GroupId> groupsFrom(GroupId first, int countMax) {
        List<GroupId> groups = new ArrayList<>();
        // A stream would first count all that follow.
        var each = replicas.byGroup().tailMap(first, true).keySet().iterator();
        while (each.hasNext() && groups.size() < countMax) {
            groups.add(each.next());
        }
        return groups;
    }

    /** Returns the status of every replica, for tests and checkers. */
    public List<ReplicaStatus> status(long now) {
        shard.beginEvent(now);
        return replicas.all().stream().map(this::statusOf).toList();
    }

    private ReplicaStatus statusOf(HostedReplica replica) {
        return ReplicaStatus.of(replica, parts.streamRepairer.lacksRecords(replica));
    }

    /**
     * Returns whether the shard has a replica of the group without a leader. A new group needs
     * none, and a leader behind a broken link counts while the others form a quorum.
     */
    public boolean isLeaderless(
            GroupId id, Predicate<NodeId> isUnresponsive, Predicate<NodeId> isRelayed, long now) {
        HostedReplica replica = replicas.find(id);
        if (replica == null) {
            return false;
        }
        ReplicationGroup group = replica.group();
        NodeId leader = group.leaderBallot().owner();
        boolean isLed = group.reachesLeader(now) && (group.leads() || !isUnresponsive.test(leader));
        boolean isLedViaRelay = isRelayed.test(leader) && reachesQuorum(group, isUnresponsive);
        return !isLed && !isLedViaRelay && group.lastLsn() > 0;
    }

    private static boolean reachesQuorum(ReplicationGroup group, Predicate<NodeId> isUnresponsive) {
        Configuration members = group.configuration();
        return members.isQuorum(
                members.all().stream().map(Member::node).filter(isUnresponsive.negate()).toList());
    }

    /** Returns the status of the group's replica, if the shard has one. */
    public Optional<ReplicaStatus> status(GroupId group, long now) {
        shard.beginEvent(now);
        return Optional.ofNullable(replicas.find(group)).map(this::statusOf);
    }

    /**
     * Takes an operator's order, and returns the scrubs of the shard's replicas of these groups.
     */
    public List<ScrubReport> scrubs(Collection<GroupId> groups, ScrubOrder order, long now) {
        shard.beginEvent(now);
        scrubber().ifPresent(scrubber -> scrubber.onOrder(order));
        return scrubber().map(scrubber -> scrubber.reports(groups)).orElse(List.of());
    }

    private Optional<Scrubber> scrubber() {
        return Optional.ofNullable(parts.scrubber);
    }

    /** Returns the parts, for tests. */
    ShardParts parts() {
        return parts;
    }
}
