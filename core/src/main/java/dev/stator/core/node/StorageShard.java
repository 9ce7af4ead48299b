package dev.stator.core.node;

import dev.stator.core.format.ReplicaRecord;
import dev.stator.core.format.ReplicaRecordCodec;
import dev.stator.core.partition.ItemCache;
import dev.stator.core.store.StorePosition;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.IndexMessage;
import dev.stator.core.wire.MembershipMessage;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.Message.PartitionAnswer;
import dev.stator.core.wire.MetadataMessage;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.core.wire.PartitionResponse.NotLeader;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.core.wire.SnapshotMessage;
import dev.stator.core.wire.SplitMessage;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.Leases;
import dev.stator.replication.Limits;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import dev.stator.replication.RecoveredReplica;
import dev.stator.replication.Timing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A part of a storage node: many replicas with one owner thread, and the leases between them and
 * the same shard of the other nodes. All nodes of a cluster have the same number of shards, and a
 * group is in the same shard everywhere.
 *
 * <p>Each event comes with the time; what follows from several events is written and sent together
 * at {@link #flush}. Only groups that have something under way are woken as time passes: an idle
 * one costs memory only.
 */
public final class StorageShard {
    /** A run of a node makes fewer calls than this many bits can tell apart. */
    private static final int INCARNATION_SHIFT = 40;

    /** A larger one would fill with the absent items of tables that were deleted. */
    private static final long SYSTEM_CACHE_BYTES = 128 << 10;

    private static final long NO_GROUP = -1;

    private final Setup setup;
    private final ShardPort port;
    private final Leases leases;
    private final Address address;
    private final Snapshots snapshots;
    private final ItemCache itemCache;
    private final ItemCache systemCache;
    private final Reports reports;
    private final RouteReporter routes;
    private final Checkpoints checkpoints;
    private final LogBudget logs;
    private final Intake intake;
    private final HandOver handOver;

    private final NavigableMap<GroupId, HostedReplica> replicas = new TreeMap<>();

    /** The same, for one of thousands at each message. Never iterated. */
    private final Map<GroupId, HostedReplica> byId = new HashMap<>();

    private final Tombstones tombstones;
    private final LoggedReplicas logged;

    /** Of groups up to this one the node has lost the logs; {@link #NO_GROUP} where it has not. */
    private long logsLostUpTo = NO_GROUP;

    /** To be hosted once the log was replayed. */
    private final List<ReplicaDescriptor> hostedAtStart = new ArrayList<>();

    private final AwakeReplicas awake = new AwakeReplicas();
    private final AbsentReplicas absent;
    private final SequencedSet<ReplicaStorage> defective = new LinkedHashSet<>();
    private final Map<HostedReplica, ReplicaRecord.Left> removed = new LinkedHashMap<>();

    private final List<HostedReplica> unflushed = new ArrayList<>();
    private final PeerWatch peers;

    private final LogTickets tickets;
    private final Tenants tenants = new Tenants(this);
    private final Splits splits = new Splits(this);
    private final Backlogs backlogs = new Backlogs(this);
    private final SplitOrders orders = new SplitOrders(this);
    private long lastCallId;
    private long nowNanos;
    private boolean started;

    /**
     * How large an item collection of a table with local secondary indexes may become: 10 GB (API
     * reference, quotas), of items and entries of such indexes together.
     */
    public static final long COLLECTION_BYTES_MAX = 10L << 30;

    /**
     * What a shard is made with.
     *
     * @param nodes all nodes of the cluster, this one included, as it begins
     * @param index of this shard
     * @param incarnation of this run of the node, above every earlier one
     * @param limits of what the shard's groups send and keep
     * @param itemCacheBytes how much of the store is remembered item by item
     * @param collectionBytesMax see {@link #COLLECTION_BYTES_MAX}
     */
    public record Setup(
            NodeId self,
            List<NodeId> nodes,
            int index,
            long incarnation,
            Timing timing,
            Limits limits,
            long itemCacheBytes,
            long collectionBytesMax) {}

    public StorageShard(Setup setup, ShardPort port, long nowNanos) {
        this.setup = setup;
        this.port = port;
        this.nowNanos = nowNanos;

        this.lastCallId = setup.incarnation() << INCARNATION_SHIFT;
        this.address = new Address(setup.self(), Address.Role.STORAGE, setup.index());
        this.leases =
                new Leases(
                        setup.self(), setup.incarnation(), setup.nodes(), setup.timing(), nowNanos);
        this.peers = new PeerWatch(leases, setup.nodes());
        this.logged = new LoggedReplicas(port, setup.limits());
        this.snapshots = new Snapshots(this);
        this.absent = new AbsentReplicas(port);
        this.itemCache = new ItemCache(setup.itemCacheBytes());
        this.systemCache = new ItemCache(Math.min(SYSTEM_CACHE_BYTES, setup.itemCacheBytes()));
        this.checkpoints = new Checkpoints(setup.limits().retainedBytes());
        this.logs = new LogBudget(setup.limits(), nowNanos);
        this.intake = new Intake(setup.limits(), port, logs);
        this.tickets = new LogTickets(port, intake);
        this.tombstones = new Tombstones(this, tickets);
        this.handOver = new HandOver(this, replicas.values(), peers);
        this.reports = new Reports(address, port, peers, nowNanos);
        this.routes = reports.routes();
    }

    long collectionBytesMax() {
        return setup.collectionBytesMax();
    }

    // ---- Start

    /**
     * The node had replicas before, and has lost them with all that they promised. To be called
     * before {@link #start}: replicas of groups up to this one take part once their leader has
     * taken them back, unless the log has them. Groups with higher identities are younger than the
     * loss.
     */
    public void logsLostUpTo(GroupId group) {
        logsLostUpTo = group.value();
    }

    /**
     * Takes the records of the WAL that belong to this shard, in their order, before {@link
     * #start}.
     */
    public void recover(GroupId group, byte[] encoded) {
        logged.replay(group, ReplicaRecordCodec.decode(encoded));
    }

    /**
     * Where nobody knows what the change log has lost, says up to where each group's entries may be
     * missing: what stands behind that is in its own log, and given again. To be called between the
     * recovery and the {@link #start}.
     */
    public void markLostChanges(Map<Long, StorePosition> positions) {
        logged.markLostChanges(positions);
    }

    /** Before the recovery: up to where the node's store and change log have each group. */
    public void filesEndAt(Map<Long, StorePosition> positions, Map<Long, Long> keptLsns) {
        logged.filesEndAt(positions, keptLsns);
    }

    /**
     * Starts the replicas that were recovered, from where the store stands.
     *
     * <p>After a crash the store may be ahead of the change log, and after a power failure ahead of
     * the replica's own log; the entries in between are then in other logs. The change log must
     * have them durably, or know that it lacks them, before the replicas take part: then they may
     * be cut, and nothing here would tell.
     */
    public void start(Map<Long, StorePosition> positions, long now) {
        nowNanos = now;
        logged.checkIntroduced();
        tombstones.start(logged.dropped(), logged.ended());
        snapshots.receiver().start(positions);
        if (logged.completeChanges(positions)) {
            port.flushLog(() -> openAll(positions));
        } else {
            openAll(positions);
        }
    }

    private void openAll(Map<Long, StorePosition> positions) {
        for (LoggedReplicas.Logged known : logged.replicas()) {
            GroupId group = known.descriptor().group();
            StorePosition position = positions.getOrDefault(group.value(), StorePosition.NONE);
            open(known.descriptor(), known.durable(), position);
        }
        snapshots
                .receiver()
                .removeUnlessWanted(
                        tombstones.descriptors().stream()
                                .filter(left -> positions.containsKey(left.group().value()))
                                .toList());
        logged.clear();
        started = true;
        hostedAtStart.forEach(this::host);
        hostedAtStart.clear();
    }

    private void open(
            ReplicaDescriptor descriptor,
            @Nullable RecoveredReplica durable,
            StorePosition position) {
        HostedReplica replica =
                new HostedReplica(this, descriptor, durable, durable != null, position);
        add(replica);
        if (durable == null && descriptor.group().value() <= logsLostUpTo) {
            replica.startWithoutLog();
        } else {
            replica.start(position);
        }
        awake.add(replica);
    }

    private void add(HostedReplica replica) {
        replicas.put(replica.id(), replica);
        byId.put(replica.id(), replica);
        tenants.add(replica);
        routes.holds(replica.id());
        snapshots.receiver().hosts(replica.id());
    }

    /**
     * Hosts a replica from now on; nothing happens where it is hosted already or was dropped
     * before.
     */
    public void host(ReplicaDescriptor descriptor) {
        if (!started) {
            hostedAtStart.add(descriptor);
            return;
        }
        if (hosts(descriptor.group()) || !tombstones.mayBegin(descriptor.group())) {
            return;
        }
        open(descriptor, null, StorePosition.NONE);
        HostedReplica replica = byId.get(descriptor.group());
        if (replica != null && replica.isUsable()) {
            replica.group().checkpoint();
            replica.group().begin(nowNanos);
        }
    }

    /** The same for a first member of a group that was split off at an LSN; see {@link Splits}. */
    void hostChild(ReplicaDescriptor descriptor, long lsn) {
        GroupId group = descriptor.group();
        if (hosts(group)
                || !tombstones.mayBegin(group)
                || descriptor.members().stream().noneMatch(m -> m.node().equals(setup.self()))) {
            return;
        }
        // A parent that was refilled since the loss, and lacks the split, had no child before it.
        if (group.value() <= logsLostUpTo && !tenants.awaitsSplit(descriptor)) {
            join(descriptor);
            return;
        }
        HostedReplica child = HostedReplica.child(this, descriptor, lsn);
        add(child);
        tenants.awaitsLog(group);
        child.startAsChild();
    }

    /** The replica of a group, unless it is still to get its first log. */
    Optional<HostedReplica> member(GroupId group) {
        return Optional.ofNullable(tombstones.find(group).isPresent() ? null : byId.get(group));
    }

    boolean hosts(GroupId group) {
        return byId.containsKey(group);
    }

    /**
     * Hosts a replica of a group that is there already, from now on. Nothing happens where there is
     * one, where the group was dropped, while a former replica is on its way out of the store, or
     * while its parent has the items.
     */
    private void join(ReplicaDescriptor descriptor) {
        GroupId group = descriptor.group();
        if (hosts(group) || !tombstones.mayJoin(group) || tenants.awaitsSplit(descriptor)) {
            return;
        }
        ReplicaRecord.Left left = tombstones.leftTo(descriptor);
        HostedReplica replica =
                new HostedReplica(this, descriptor, null, false, StorePosition.NONE);
        add(replica);
        if (group.value() <= logsLostUpTo && left.equals(ReplicaRecord.Left.NOTHING)) {
            replica.startWithoutLog(); // Nobody knows what a replica before it has promised.
        } else {
            replica.join(left);
        }
        awake.add(replica);
    }

    /** The replica has its first snapshot, and its log says so: its past is of no interest. */
    void joined(HostedReplica replica) {
        tombstones.joined(replica.id());
    }

    /** The groups of which the log has replicas; to be asked before {@link #start}. */
    public Set<GroupId> recoveredGroups() {
        return logged.groups();
    }

    // ---- Events

    /**
     * A message that comes before the start is lost: a replica whose log has not been replayed to
     * its end must neither answer nor be taken for one that is not here. Senders repeat themselves.
     */
    public void onMessage(Envelope envelope, long now) {
        nowNanos = now;
        if (!started) {
            return;
        }
        Address from = envelope.from();
        switch (envelope.message()) {
            case Message.Replication(GroupId group, var message) ->
                    onGroupMessage(from, group, message);
            case Message.BetweenNodes(NodeMessage message) -> onNodeMessage(from.node(), message);
            case Message.DiskFull(boolean isFull) -> fullDisks().onTold(from.node(), isFull, now);
            case Message.PartitionCall call -> onCall(from, call);
            case MetadataMessage.GroupsEnded(var groups) -> tombstones.onEnded(groups);
            case Message.HostReplica(long callId, ReplicaDescriptor descriptor) -> {
                host(descriptor);
                if (from.role() != Address.Role.STORAGE) { // A leader hears it from the replica.
                    answerWhenDurable(from, new Message.ReplicaHosted(callId, descriptor.group()));
                }
            }
            case Message.DropReplica(long callId, GroupId group) ->
                    drop(
                            group,
                            Optional.empty(),
                            () ->
                                    answerWhenDurable(
                                            from, new Message.ReplicaDropped(callId, group)));
            case MembershipMessage.JoinGroup(var descriptor) -> join(descriptor);
            case MembershipMessage.ChangeMembers(GroupId group, var members) ->
                    Optional.ofNullable(byId.get(group))
                            .ifPresent(replica -> replica.changeMembers(members));
            case MembershipMessage.TellRemoved(GroupId group, NodeId node) ->
                    Optional.ofNullable(byId.get(group))
                            .ifPresent(replica -> replica.group().tellRemoved(node));
            case SplitMessage.HostChild(var descriptor, long lsn) -> hostChild(descriptor, lsn);
            case SplitMessage.SplitPartition split ->
                    member(split.group()).ifPresent(replica -> orders.take(replica, from, split));
            case IndexMessage index -> onIndexMessage(from, index);
            case SnapshotMessage snapshot ->
                    snapshots.onMessage(byId.get(snapshot.group()), from, snapshot, nowNanos);
            default ->
                    throw new IllegalArgumentException(
                            "not a message for a storage node: " + envelope);
        }
    }

    private void onCall(Address from, Message.PartitionCall call) {
        HostedReplica replica = byId.get(call.group());
        if (replica == null || !replica.isUsable()) {
            absent.handle(call, said -> answer(from, new PartitionAnswer(call.callId(), said)));
        } else if (from.role() == Address.Role.ADMIN
                && from.node().equals(setup.self())
                && replica.leads()
                && !call.isOfTerm(replica.storage().ballotRound())) {
            // Since that term another auto-admin may have said that what it writes has ended.
            answer(from, new PartitionAnswer(call.callId(), new NotLeader(Optional.empty())));
        } else {
            replica.storage().onCall(from, call);
        }
    }

    private void onGroupMessage(Address from, GroupId group, GroupMessage message) {
        HostedReplica replica = byId.get(group);
        if (replica == null) {
            message.answerWithoutReplica(setup.self())
                    .ifPresent(answer -> answer(from, new Message.Replication(group, answer)));
        } else if (!replica.stopped()) {
            awake.add(replica);
            replica.onMessage(from.node(), message);
            if (message instanceof GroupMessage.HandedOver handedOver
                    && handOver.succeeds(replica, handedOver)) {
                awake.tickNow(replica, nowNanos);
            }
        }
    }

    private void onIndexMessage(Address from, IndexMessage message) {
        HostedReplica replica = byId.get(message.recipient());
        if (replica != null) {
            awake.add(replica);
            replica.indexes().onMessage(from, message);
        }
    }

    private void onNodeMessage(NodeId from, NodeMessage message) {
        leases.onMessage(
                from,
                message,
                nowNanos,
                this::sendToNode,
                new Leases.GroupNews() {
                    @Override
                    public void ceded(NodeMessage.GroupBallot ceded) {
                        HostedReplica replica = byId.get(ceded.group());
                        if (replica != null) {
                            awake.add(replica);
                            replica.group().onCeded(ceded.ballot(), nowNanos);
                        }
                    }

                    @Override
                    public void withdrawn(NodeId follower, NodeMessage.GroupBallot withdrawn) {
                        HostedReplica replica = byId.get(withdrawn.group());
                        if (replica != null) {
                            awake.add(replica);
                            replica.group().onWithdrawn(follower, withdrawn.ballot());
                        }
                    }
                });
    }

    private void sendToNode(NodeId to, NodeMessage message) {
        port.send(new Envelope(address, storageOf(to), new Message.BetweenNodes(message)));
    }

    /** The first so many records of this shard are durable. */
    public void onLogSynced(long records, long now) {
        nowNanos = now;
        for (HostedReplica replica : tickets.onSynced(records)) {
            wakeUnlessFollower(replica);
            replica.afterSync();
        }
    }

    /** What its disks have done changes nothing that a follower would do as time passes. */
    private void wakeUnlessFollower(HostedReplica replica) {
        if (replica.leads() || replica.campaigns()) {
            awake.add(replica);
        }
    }

    /** What a replica has waited for is there. */
    public void resume(Runnable then, long now) {
        nowNanos = now;
        then.run();
    }

    /** The store has applied the group's log up to the LSN. */
    public void onStoreApplied(GroupId group, long lsn, long now) {
        nowNanos = now;
        HostedReplica replica = byId.get(group);
        if (replica != null && !replica.stopped()) {
            wakeUnlessFollower(replica);
            if (splits.onApplied(replica, lsn)) {
                if (handOver.mayCampaign()) {
                    awake.tickNow(replica, now);
                }
            } else {
                replica.storage().onApplied(lsn);
                handOver.onApplied(replica);
            }
        }
    }

    /** The store holds these groups' effects on disk up to these LSNs. */
    public void onStoreFlushed(Map<Long, Long> lsns, long now) {
        nowNanos = now;
        checkpoints.onFlushed();
        lsns.forEach((id, lsn) -> {
            HostedReplica replica = byId.get(new GroupId(id));
            if (replica != null && !replica.stopped()) {
                awake.add(replica);
                replica.group().onFlushed(lsn);
            }
        });
    }

    /** The WAL wants the group's records in its present segment, so that an old one can go. */
    public void checkpoint(GroupId group, long now) {
        nowNanos = now;
        HostedReplica replica = byId.get(group);
        // A replica that joins has only a tombstone until it has its first log.
        if (!tombstones.checkpoint(group) && replica != null) {
            checkpoints.want(replica, now);
        }
    }

    /** The cluster has these nodes from now on. */
    public void onNodes(List<ClusterNode> nodes) {
        peers.become(nodes);
    }

    /** Lets time pass; to be called after {@link #idleNanos}. */
    public void onTick(long now) {
        nowNanos = now;
        if (!started) {
            return;
        }
        leases.onTick(now, this::sendToNode);
        watchPeers();
        handOver.onTick();
        logs.onTick(replicas.values(), awake.onTick(now, handOver.mayCampaign()), now);
        if (intake.walHasRoomToSpare()) {
            checkpoints.onTick(now);
        }
        snapshots.onTick(replicas.values());
        itemCache.sweep();
        systemCache.sweep();
        reports.onTick(replicas, now);
    }

    /**
     * How often time passes while something is under way: often enough for what was lost to be sent
     * again soon, seldom enough to cost little.
     */
    static final long TICK_NANOS = 20_000_000L;

    /**
     * After how long time should pass next: where nothing is under way, not before a heartbeat is
     * due or another node counts as silent.
     */
    public long idleNanos(long now) {
        long idle = Math.min(awake.idleNanos(now), leases.idleNanos(now));
        boolean busy = !checkpoints.isEmpty() || !snapshots.isIdle() || routes.hasNews();
        return busy ? TICK_NANOS : Math.max(idle, TICK_NANOS);
    }

    private void watchPeers() {
        PeerWatch.News news = peers.look(nowNanos);
        if (news != PeerWatch.News.NONE) {
            awake.addAll(replicas.values());
        }
        if (news == PeerWatch.News.ANOTHER_RUN) {
            routes.tellAll();
        }
    }

    /** Writes and sends what has come together since the last call. */
    public void flush(long now) {
        nowNanos = now;
        defective.forEach(ReplicaStorage::settleDefect);
        defective.clear();
        removed.forEach((replica, left) -> {
            replica.stop(); // It promises nothing any more.
            drop(replica.id(), Optional.of(left), () -> {});
        });
        removed.clear();
        splits.advance();
        orders.advance();
        for (HostedReplica replica : unflushed) {
            awake.add(replica);
            replica.flush();
        }
        unflushed.clear();
        reports.tellNews(replicas);
    }

    /** Gives up every leadership, so that others need not wait for leases to end. */
    public void resignAll(long now) {
        nowNanos = now;
        for (HostedReplica replica : replicas.values()) {
            replica.group().resign(now);
            awake.add(replica);
        }
    }

    /** The same in good order, before a stop; to be called until it returns true. */
    public boolean handOver(long now) {
        nowNanos = now;
        return handOver.advance();
    }

    /** The end: no event comes any more, and nothing reads the store. */
    public void close() {
        snapshots.close();
    }

    // ---- Dropping

    private void drop(GroupId group, Optional<ReplicaRecord.Left> left) {
        HostedReplica replica = replicas.remove(group);
        if (replica == null) {
            return;
        }
        byId.remove(group);
        awake.remove(replica);
        checkpoints.forget(replica);
        routes.holdsNoMore(group);
        replica.stop();
        tombstones.bury(replica, left);
    }

    /** The replica is no member any more, and goes once the present event is done. */
    void removed(HostedReplica replica, ReplicaRecord.Left left) {
        removed.put(replica, left);
    }

    // ---- For the replicas and the parts of this shard

    void appendLog(HostedReplica replica, ReplicaRecord record) {
        tickets.append(replica, record, nowNanos);
    }

    /** What a stream tells of the group outlasts the replica, and is durable before it goes. */
    private void drop(GroupId group, Optional<ReplicaRecord.Left> left, Runnable afterwards) {
        HostedReplica replica = byId.get(group);
        Runnable then =
                () -> {
                    drop(group, left);
                    afterwards.run();
                };
        if (replica != null && absent.takeOver(replica, left.isPresent()) && !port.diskIsFull()) {
            port.flushStore(then);
        } else {
            then.run();
        }
    }

    private void answer(Address to, Message message) {
        port.send(new Envelope(address, to, message));
    }

    /** Answers once all that was written so far is durable. */
    private void answerWhenDurable(Address to, Message message) {
        tickets.answerWhenDurable(new Envelope(address, to, message));
    }

    /** The replica is to act on its defect once the present event is done. */
    void onDefect(ReplicaStorage storage) {
        defective.add(storage);
    }

    void flushLater(HostedReplica replica) {
        unflushed.add(replica);
    }

    void leadershipChanged(HostedReplica replica, Ballot ballot, boolean leads) {
        handOver.leadershipChanged(replica, leads);
        if (replica.id().equals(GroupId.SYSTEM)) {
            port.systemLeadership(leads, ballot.round());
        }
        if (leads) {
            routes.leads(
                    new GroupRoute(
                            replica.id(),
                            setup.self(),
                            replica.group().configuration().members(),
                            ballot.round()));
        } else {
            reports.leadsNoMore(replica.id());
        }
    }

    /** Never used before by this shard, in no run of the node. */
    long newCallId() {
        return ++lastCallId;
    }

    long nowNanos() {
        return nowNanos;
    }

    Timing timing() {
        return setup.timing();
    }

    Limits limits() {
        return setup.limits();
    }

    ShardPort port() {
        return port;
    }

    Address address() {
        return address;
    }

    Address storageOf(NodeId node) {
        return new Address(node, Address.Role.STORAGE, setup.index());
    }

    Snapshots snapshots() {
        return snapshots;
    }

    /** What the logs of all replicas held when that was last looked at. */
    public long logBytes() {
        return logs.bytes();
    }

    /** Of replicas that were dropped, and are not forgotten yet. */
    public List<ReplicaDescriptor> tombstones() {
        return tombstones.descriptors();
    }

    /** Of keys and values that snapshots have brought in this run. */
    public long snapshotBytes() {
        return snapshots.receiver().takenBytes();
    }

    Tenants tenants() {
        return tenants;
    }

    Splits splits() {
        return splits;
    }

    Backlogs backlogs() {
        return backlogs;
    }

    Reports reports() {
        return reports;
    }

    LogBudget logs() {
        return logs;
    }

    FullDisks fullDisks() {
        return handOver.fullDisks();
    }

    Intake intake() {
        return intake;
    }

    ItemCache itemCache(GroupId group) {
        return group.equals(GroupId.SYSTEM) ? systemCache : itemCache;
    }

    Leases leases() {
        return leases;
    }

    void wake(HostedReplica replica) {
        awake.add(replica);
    }

    /** Reports what the shard hosts, for metrics, tests and checkers. */
    public List<ReplicaStatus> status(long now) {
        nowNanos = now;
        return replicas.values().stream().map(ReplicaStatus::of).toList();
    }

    /** The same of one group. */
    public Optional<ReplicaStatus> status(GroupId group, long now) {
        nowNanos = now;
        return Optional.ofNullable(replicas.get(group)).map(ReplicaStatus::of);
    }
}
