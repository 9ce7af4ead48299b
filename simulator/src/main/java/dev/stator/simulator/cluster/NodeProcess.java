package dev.stator.simulator.cluster;

import dev.stator.bootstrap.formation.StartCheckMessage.Activity;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.join.MemberPort;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Recipients;
import dev.stator.protocol.messages.SpeedMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.relay.Relay;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.NodeClock;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.store.MemoryPartitionStore;
import dev.stator.storageengine.wal.SharedWal;
import dev.stator.storageengine.wal.WalVisitor;
import dev.stator.storagenode.shard.ReplicaStatus;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.shard.port.TimingPort;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * One incarnation of a node: its shards, WAL, store, MemDS, auto-admin and router, wired as in the
 * server.
 *
 * <p>The constructor recovers from the disk, and {@link #start} lets the roles send. The process
 * may then be paused and resumed, until it ends by a crash or a stop. Timers and messages pass
 * through {@link #run}. So they wait during a pause, and are dropped after the end.
 */
final class NodeProcess implements ClockProcess.Host, CanaryProcess.Host {
    /**
     * With the planted bug, events within this time after a pause still see the clock of before it.
     */
    private static final long PLANTED_BATCH_NANOS = 20_000_000;

    /** How long the server monitors an open connection before it calls the peer unresponsive. */
    private static final long UNRESPONSIVE_AFTER_NANOS = 1_600_000_000;

    private final SimulatedNode node;
    private final NodeFiles files;
    private final ClockProcess clocks;

    /**
     * The incarnations of peers that this one has admitted, one for each connection. The set is
     * never iterated.
     */
    private final Set<IncarnationHistory> admitted =
            Collections.newSetFromMap(new IdentityHashMap<>());

    private final MemoryPartitionStore store;
    private final ChangeLog changes;
    private final Optional<Backlog> backlog;
    private final List<ShardProcess> shards = new ArrayList<>();
    private final Optional<SpoolProcess> spool;
    private final WalProcess wal;
    private final StoreProcess storeProcess;
    private final TableChangeCounter tableChanges;
    private final MemDs memDs;
    private final Optional<ArchiveProcess> archive;
    private final AdminProcess admin;
    private final RouterProcess router;
    private final RelayProcess relay;
    private final Optional<CanaryProcess> canary;
    private final Optional<SpeedProcess> speed;
    private final List<ConsumerProcess> consumers;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private ThrottlingSetting setting = ThrottlingSetting.DEFAULT;
    private long lastLoggedGroup = GroupId.SYSTEM.value();
    private boolean alive = true;
    private boolean started;
    private boolean paused;
    private long pausedAtNanos;

    /** Overrides the clock while a planted bug freezes it. */
    private OptionalLong batchClockNanos = OptionalLong.empty();

    /** Opens what is on the disk and recovers from it; nothing is sent before {@link #start}. */
    NodeProcess(SimulatedNode node, NodeFiles files, MemoryPartitionStore store)
            throws IOException {
        this.node = node;
        this.files = files;
        this.clocks = new ClockProcess(this, node.id().low() + node.starts());
        this.speed = node.cluster().comparesSpeeds() ? Optional.of(newSpeed()) : Optional.empty();
        this.store = store;
        this.spool =
                node.cluster().archive().map(given -> new SpoolProcess(this, files, given, shards));
        for (int i = 0; i < node.cluster().setup().shards(); i++) {
            ShardSetup setup =
                    new ShardSetup(
                            node.id(),
                            ids(node.knownNodes()),
                            i,
                            files.incarnations().incarnation(),
                            node.timing(),
                            node.cluster().setup().usual().limits(),
                            node.bug().readsTheStore() ? 0 : node.conditions().itemCacheBytes(),
                            ShardSetup.COLLECTION_BYTES_MAX);
            shards.add(new ShardProcess(this, setup));
        }
        files.lastGroupLost()
                .ifPresent(last ->
                        shards.forEach(shard -> shard.logged().logsLostUpTo(new GroupId(last))));
        this.changes =
                files.openChanges(
                        node.cluster().region().retentionMillis(), node.changeFiles()::reported);
        shards.forEach(
                shard -> shard.logged().filesEndAt(store.appliedPositions(), changes.lastLsns()));
        SharedWal opened = files.openWal(new ReplayToShards());
        repairChanges();
        this.backlog =
                node.cluster().setup().usual().backlogs()
                        ? Optional.of(files.openBacklog(changes))
                        : Optional.empty();
        this.wal = new WalProcess(this, opened, shards.size(), new WalEvents());
        this.storeProcess = new StoreProcess(this, store, new StoreEvents());
        this.tableChanges = node.cluster().sharedTableChanges().orElseGet(TableChangeCounter::new);
        this.memDs =
                new MemDs(
                        Address.memDs(node.id()),
                        node.cluster().network()::send,
                        tableChanges::changed);
        this.archive =
                node.cluster()
                        .archive()
                        .map(given -> new ArchiveProcess(this, given, spool.orElseThrow()));
        this.admin = new AdminProcess(this);
        this.router = new RouterProcess(this);
        this.relay =
                new RelayProcess(
                        this,
                        node.cluster().network()::send,
                        () -> node.cluster().versions().inForceAt(node),
                        new Relay.Callers(router::undelivered, router::giveUp));
        this.canary = node.cluster().prober().map(this::newCanary);
        this.consumers = newConsumers();
        consumers.stream()
                .map(ConsumerProcess::remoteRegions)
                .filter(link -> !link.equals(RemoteRegions.NONE))
                .forEach(router::use);
    }

    private SpeedProcess newSpeed() {
        return new SpeedProcess(
                this,
                node.timing(),
                node.cluster().network()::send,
                () -> node.cluster().versions().inForceAt(node));
    }

    private CanaryProcess newCanary(CanaryProcess.Prober prober) {
        return new CanaryProcess(
                this, node.descriptor(), node.starts(), node.cluster().network()::send, prober);
    }

    private List<ConsumerProcess> newConsumers() {
        return node.cluster().consumers().stream()
                .filter(_ -> node.descriptor().has(NodeRole.ROUTER))
                .map(wiring -> new ConsumerProcess(this, node.name(), router::request, wiring))
                .toList();
    }

    private static List<NodeId> ids(NodeList nodes) {
        return nodes.nodes().stream().map(ClusterNode::node).toList();
    }

    Throttling throttling() {
        Throttling configured = node.cluster().configuredThrottling();
        return (setting.version() == 0 ? configured : Throttling.of(configured.mode(), setting))
                .atLevel(node.cluster().versions().inForceAt(node));
    }

    void update(ThrottlingSetting received) {
        if (received.version() > setting.version()) {
            setting = received;
        }
    }

    /** The cluster has these nodes from now on. */
    void update(NodeList nodes) {
        shards.forEach(shard -> shard.setNodes(nodes.nodes()));
        router.setNodes(nodes.nodes());
        relay.setNodes(nodes.nodes());
        memDs.setNodes(nodes.nodes());
        canary.ifPresent(role -> role.setNodes(nodes.nodes()));
        speed.ifPresent(role -> role.setNodes(nodes.nodes()));
    }

    boolean isWithdrawn() {
        return canary.filter(CanaryProcess::isWithdrawn).isPresent();
    }

    NodeSpeeds speeds() {
        return speed.map(SpeedProcess::speeds).orElse(NodeSpeeds.ALL_FAST);
    }

    TimingPort timing() {
        return speed.isPresent() ? speed.get() : TimingPort.NONE;
    }

    void transferLeaderships() {
        run(() -> shards.forEach(ShardProcess::transferLeaderships));
        run(() -> consumers.forEach(ConsumerProcess::stop));
    }

    boolean hasTransferredLeaderships() {
        return shards.stream().allMatch(ShardProcess::hasTransferredLeaderships)
                && consumers.stream().allMatch(ConsumerProcess::hasStopped);
    }

    /** Returns what this process knows and does for nodes that start. */
    MemberPort member() {
        return new Member();
    }

    private final class Member implements MemberPort {
        @Override
        public Optional<IncarnationHistory> lastIncarnationOf(NodeId other) {
            return files.peerIncarnations().latest(new UUID(other.high(), other.low()));
        }

        @Override
        public OptionalLong lastGroup() {
            if (!started) {
                return OptionalLong.empty();
            }
            long hosted =
                    status().stream().mapToLong(replica -> replica.group().value()).max().orElse(0);
            return OptionalLong.of(Math.max(hosted, Math.max(lastLoggedGroup, memDs.lastGroup())));
        }

        @Override
        public int featureLevel() {
            return node.cluster().versions().inForceAt(node);
        }

        @Override
        public void observe(NodeId other, Consumer<Activity> then) {
            if (node.cluster().isUnresponsive(other, node.id())) {
                after(UNRESPONSIVE_AFTER_NANOS, () -> then.accept(Activity.UNRESPONSIVE));
            } else {
                then.accept(Activity.DISCONNECTED); // No machine runs two processes.
            }
        }

        @Override
        public void administer(AdminRequest request, Consumer<AdminResponse> then) {
            if (started) {
                router.administer(request, then);
            }
        }
    }

    TableChangeCounter tableChanges() {
        return tableChanges;
    }

    private final class ReplayToShards implements WalVisitor {
        @Override
        public void record(long groupId, boolean reset, byte[] payload) {
            GroupId group = new GroupId(groupId);
            if (!ReplicaRecord.Ended.isKey(group)) {
                lastLoggedGroup = Math.max(lastLoggedGroup, groupId);
            }
            (ReplicaRecord.Ended.isKey(group) ? shards : List.of(shardOf(group)))
                    .forEach(shard -> shard.recover(group, payload));
        }

        @Override
        public void forgotten(long groupId) {
            record(groupId, true, ReplicaRecordCodec.encode(new ReplicaRecord.Forgotten()));
        }
    }

    private final class WalEvents implements WalProcess.Listener {
        @Override
        public void synced(int shard, long records) {
            shards.get(shard).onLogSynced(records);
        }

        @Override
        public void durable(int shard, long records) {
            shards.get(shard).onDurable(records);
        }

        @Override
        public void wantsCheckpoint(GroupId group) {
            shardOf(group).checkpoint(group);
        }
    }

    private final class StoreEvents implements StoreProcess.Listener {
        @Override
        public void applied(int shard, GroupId group, long lsn) {
            shards.get(shard).onApplied(group, lsn);
        }

        @Override
        public void flushed(Map<Long, Long> lsns) {
            shards.forEach(shard -> shard.onFlushed(lsns));
        }

        @Override
        public void durable(Map<Long, StorePosition> positions) {
            shards.forEach(shard -> shard.onStoreDurable(positions));
        }

        @Override
        public void changesDurable() {
            shards.forEach(ShardProcess::onChangesDurable);
        }
    }

    /**
     * Repairs an incomplete change log before the WAL's entries are added to it, as the server
     * does.
     */
    private void repairChanges() throws IOException {
        if (!changes.isComplete()) {
            shards.forEach(shard -> shard.logged().markLostChanges(store.appliedPositions()));
            changes.salvageIncomplete();
            shards.forEach(shard ->
                    shard.logged().filesEndAt(store.appliedPositions(), changes.lastLsns()));
        }
    }

    /** Starts to take part in the cluster. */
    void start() {
        started = true;
        Map<Long, StorePosition> positions = store.appliedPositions();
        for (StorePosition position : positions.values()) {
            if (position.appliedLsn() == 0) {
                node.simulation().happened(RareEvent.SNAPSHOT_INTERRUPTED);
            }
        }
        Map<Long, Long> changeLogLsns = changes.lastLsns();
        for (ShardProcess shard : shards) {
            shard.start(
                    positions,
                    changeLogLsns,
                    shard == shardOf(GroupId.SYSTEM) && node.beganSystemGroup());
            shard.setNodes(node.knownNodes().nodes());
        }
        memDs.setNodes(node.knownNodes().nodes());
        archive.ifPresent(ArchiveProcess::start);
        spool.ifPresent(SpoolProcess::start);
        archive.ifPresent(_ -> clocks.start());
        admin.start();
        router.start();
        consumers.forEach(ConsumerProcess::start);
        relay.setNodes(node.knownNodes().nodes());
        relay.start();
        canary.ifPresent(role -> role.start(node.knownNodes().nodes()));
        speed.ifPresent(role -> role.start(node.knownNodes().nodes()));
        deliverLate(node.forgotten().lateRequests());
    }

    /** Replays requests to create replicas of groups that this node has forgotten. */
    void deliverLate(List<Envelope> requests) {
        for (Envelope request : requests) {
            node.simulation().happened(RareEvent.FORGOTTEN_GROUP_ASKED_FOR);
            after(0, () -> dispatch(request));
        }
    }

    boolean started() {
        return started;
    }

    SimulatedNode node() {
        return node;
    }

    MemoryPartitionStore store() {
        return store;
    }

    /** Returns empty if lagging members get snapshots. */
    Optional<Backlog> backlog() {
        return backlog;
    }

    /** Returns empty if the cluster has no archive. */
    Optional<SpoolProcess> spool() {
        return spool;
    }

    ChangeLog changes() {
        return changes;
    }

    WalProcess wal() {
        return wal;
    }

    StoreProcess storeProcess() {
        return storeProcess;
    }

    RouterProcess router() {
        return router;
    }

    RelayProcess relay() {
        return relay;
    }

    Optional<ArchiveProcess> archive() {
        return archive;
    }

    AdminProcess admin() {
        return admin;
    }

    /** See {@link dev.stator.storagenode.shard.port.ShardPort#disownDamage}. */
    void disown(int shard, StoreRanges damage) {
        storeProcess().disown(shard, shards.size(), damage);
    }

    MemDs memDs() {
        return memDs;
    }

    List<ReplicaStatus> status() {
        List<ReplicaStatus> all = new ArrayList<>();
        shards.forEach(shard -> all.addAll(shard.status()));
        return all;
    }

    List<ReplicaDescriptor> tombstones() {
        return shards.stream().flatMap(shard -> shard.tombstones().stream()).toList();
    }

    /** Queries every shard, since a query also advances a shard's time, as in {@link #status()}. */
    Optional<ReplicaStatus> status(GroupId group) {
        Optional<ReplicaStatus> found = Optional.empty();
        for (ShardProcess shard : shards) {
            Optional<ReplicaStatus> there = shard.status(group);
            found = there.isPresent() ? there : found;
        }
        return found;
    }

    int openViews() {
        return shards.stream().mapToInt(ShardProcess::openViews).sum();
    }

    private ShardProcess shardOf(GroupId group) {
        return shards.get(group.shard(shards.size()));
    }

    // ---- Messages

    /**
     * Returns whether messages of the peer's incarnation are accepted. Each peer's latest
     * incarnation is stored durably before its first message is accepted. A peer whose history
     * lacks the stored incarnation is refused.
     */
    private boolean admits(NodeId peer, IncarnationHistory incarnations) {
        if (peer.equals(node.id()) || admitted.contains(incarnations)) {
            return true;
        }
        if (!node.cluster().node(peer).id().equals(peer)) {
            return false; // The message has outlived the identity of its machine.
        }
        try {
            UUID uuid = new UUID(peer.high(), peer.low());
            boolean known =
                    files.peerIncarnations().admit(Map.of(uuid, incarnations))
                            || node.bug().admitsAnyIncarnation();
            relay.onHandshake(peer, known);
            if (known) {
                admitted.add(incarnations);
                node.noteIncarnation(peer, incarnations);
            } else {
                node.refuses(peer, incarnations);
            }
            return known;
        } catch (IOException e) {
            ioFailed(e);
            return false;
        }
    }

    void deliver(Envelope envelope, IncarnationHistory sender) {
        run(() -> {
            if (!admits(envelope.from().node(), sender)) {
                return;
            }
            Envelope forRole = relay.receive(envelope);
            // A shard itself handles messages that arrive before its start.
            if (forRole != null && (started || forRole.to().role() == Address.Role.STORAGE)) {
                dispatch(forRole);
            }
        });
    }

    private void dispatch(Envelope envelope) {
        if (envelope.message() instanceof CanaryMessage message) {
            canary.ifPresent(role -> role.receive(envelope.from().node(), message));
            return;
        }
        if (envelope.message() instanceof SpeedMessage message) {
            speed.ifPresent(role -> role.receive(envelope.from().node(), message));
            return;
        }
        switch (envelope.to().role()) {
            case STORAGE -> shardFor(envelope).deliver(envelope);
            case MEMDS -> memDs.receive(envelope, clockNanos());
            case ROUTER -> router.receive(envelope);
            case ADMIN -> admin.receive(envelope);
        }
    }

    private ShardProcess shardFor(Envelope envelope) {
        GroupId group = Recipients.groupOf(envelope.message());
        return group != null
                ? shardOf(group)
                : shards.get(Math.floorMod(envelope.to().instance(), shards.size()));
    }

    // ---- For the threads that use the archive

    @Override
    public NodeId id() {
        return node.id();
    }

    @Override
    public Simulation simulation() {
        return node.simulation();
    }

    @Override
    public PlantedBug bug() {
        return node.bug();
    }

    @Override
    public NodeConditions conditions() {
        return node.conditions();
    }

    @Override
    public NodeClock clock() {
        return node.clock();
    }

    @Override
    public long wallClockMillis() {
        return node.wallClockMillis();
    }

    @Override
    public void afterBatches(Runnable action) {
        storeProcess.afterBatches(action);
    }

    ClockProcess clocks() {
        return clocks;
    }

    @Override
    public long agreedMillis() {
        return clocks.agreedMillis();
    }

    @Override
    public long leaderMillis() {
        return clocks.leaderMillis();
    }

    @Override
    public Map<NodeId, Boolean> others() {
        Map<NodeId, Boolean> others = new LinkedHashMap<>();
        node.cluster().nodes().forEach(each -> others.put(each.id(), each.isRunning()));
        others.remove(node.id());
        return others;
    }

    @Override
    public Optional<ClockProcess> clocksOf(NodeId other) {
        return node.cluster()
                .node(other)
                .clocks()
                .filter(_ -> node.cluster().network().reaches(node.id(), other));
    }

    @Override
    public Latency latency() {
        return node.cluster().network().latency();
    }

    @Override
    public int leadersLevel() {
        return Math.min(node.cluster().leadersLevel(), node.cluster().versions().inForceAt(node));
    }

    @Override
    public boolean hasLevel(int level) {
        NodeVersions versions = node.cluster().versions();
        return !versions.isUpgrade() || versions.inForceAt(node) >= level;
    }

    @Override
    public void load(TableId table, List<LoadPort.Row> rows, Consumer<LoadPort.Outcome> then) {
        node.cluster().observer().loads(table);
        simulation().happened(RareEvent.ITEMS_RESTORED);
        after(0, () -> router.load(table, rows, then));
    }

    // ---- Time, pauses, the end

    /** The machine's clock, as this process reads it. */
    @Override
    public long clockNanos() {
        return batchClockNanos.orElseGet(node.clock()::nanos);
    }

    @Override
    public void after(long realNanos, Runnable action) {
        node.simulation().after(realNanos, () -> run(action));
    }

    /** Runs the action now, or once this process resumes; not at all if it has ended. */
    @Override
    public void run(Runnable action) {
        if (!alive) {
            return;
        }
        if (paused) {
            waiting.add(action);
            return;
        }
        try {
            action.run();
        } catch (OutOfMemoryError e) {
            throw e; // All nodes and checkers share the heap, so this says nothing about the node.
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /** Pauses all threads, as under a long garbage collection or in a stopped machine. */
    void pause() {
        paused = true;
        pausedAtNanos = node.clock().nanos();
    }

    void resume() {
        paused = false;
        if (node.bug() == PlantedBug.READ_CLOCK_ONCE_PER_BATCH) {
            batchClockNanos = OptionalLong.of(pausedAtNanos);
            node.simulation()
                    .after(PLANTED_BATCH_NANOS, () -> batchClockNanos = OptionalLong.empty());
        }
        while (alive && !paused && !waiting.isEmpty()) {
            run(waiting.remove());
        }
    }

    /** Stops the node after a disk failure, which is the correct reaction. */
    void ioFailed(IOException cause) {
        node.ioFailed(this, cause);
    }

    private void fail(Throwable cause) {
        node.cluster().observer().failed(node, cause);
        node.stopped(this, cause);
    }

    void end() {
        alive = false;
        waiting.clear();
        shards.forEach(ShardProcess::end);
        router.end();
    }

    boolean isRunning() {
        return alive && !paused && started;
    }
}
