package dev.stator.simulator.cluster;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.identity.StaleCopyException;
import dev.stator.bootstrap.join.ClusterEntry.Entered;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.bootstrap.join.MemberPort;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.router.operations.ApiRequest;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.NodeClock;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import dev.stator.simulator.entry.NodeLauncher;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storageengine.store.MemoryPartitionStore;
import dev.stator.storageengine.store.StoreView;
import dev.stator.storageengine.wal.CorruptWalException;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One machine. Its disk, store and clocks outlast the node's process, which crashes and restarts.
 * It is in one of these states:
 *
 * <ul>
 *   <li>Down: it has no process.
 *   <li>Entering: a process runs the start check, and may form or join the cluster.
 *   <li>Up: the roles exist. They run once they have started, unless the process is paused.
 *   <li>Lost: it was destroyed or refused, and does not start again unless it gets a new disk.
 * </ul>
 *
 * <p>A crash may lose whatever the disk has not synced and the store has not flushed. A start that
 * finds bad files is a violation unless a fault has damaged the machine.
 */
public final class SimulatedNode implements ChangeFileDamage.Machine {
    /** How a process ends. */
    public enum Crash {
        /** What the page cache held may be lost, in part and torn. */
        POWER,
        /** Only what was in the process is lost. */
        PROCESS
    }

    private static final Latency START = Latency.micros(1_000, 60_000);

    private static final long LAST_TABLE = Long.MAX_VALUE;

    /** From the first key to the last that a store may hold. */
    public static final StoreRange WHOLE_STORE =
            new StoreRange(new byte[0], StoreKey.toExclusive(LAST_TABLE, KeyRange.ALL));

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** For how long a node that stops still answers, after its leadership transfers. */
    private static final long LAST_ANSWERS_NANOS = 100 * NANOS_PER_MILLI;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final ChangeFileDamage changeFiles = new ChangeFileDamage(this, disk);
    private final NodeClock clock;
    private final WallClock wallClock;
    private final ForgottenGroups forgotten = new ForgottenGroups();
    private final NodeLauncher launcher;
    private MemoryPartitionStore store = new MemoryPartitionStore();
    private NodeConditions conditions;
    private ClusterNode descriptor;

    private long downSinceNanos;
    private long diskFullUntilNanos;
    private @Nullable NodeProcess process;
    private long starts;
    private long wipes;
    private long startedAtNanos;
    private SimulatedDisk.Fault armed = SimulatedDisk.Fault.WRITE;
    private @Nullable IncarnationHistory incarnations;
    private @Nullable DiskCopy copy;

    /** The latest known incarnation of each peer. The node keeps these on its disk. */
    private final Map<NodeId, Long> peerIncarnations = new TreeMap<>();

    private NodeList known;
    private boolean damaged;
    private boolean lost;

    /** What the disk durably held at one time. */
    private record DiskCopy(
            SimulatedDisk.Image image, MemoryPartitionStore store, long incarnation) {}

    SimulatedNode(SimulatedCluster cluster, ClusterNode descriptor) {
        this.cluster = cluster;
        this.descriptor = descriptor;
        this.known = cluster.initialNodes();
        this.random = cluster.simulation().split();
        this.conditions = cluster.setup().usual().machines();
        this.clock = new NodeClock(cluster.simulation(), random.nextLong() >> 8);
        this.wallClock = new WallClock(cluster.simulation());
        this.launcher =
                new NodeLauncher(
                        new LaunchedMachine(), cluster.startContext(), disk, known.nodes());
    }

    public NodeId id() {
        return descriptor.node();
    }

    @Override
    public String name() {
        return cluster.region().prefix() + descriptor.name();
    }

    /** Whether it is one of the initial members of the system group. */
    public boolean beganSystemGroup() {
        return cluster.systemReplica().members().stream()
                .anyMatch(member -> member.node().equals(id()));
    }

    /** Returns this node's entry in the list of nodes. */
    public ClusterNode descriptor() {
        return descriptor;
    }

    /**
     * Returns the last list of nodes that this node has received. The node keeps it on its disk.
     */
    public NodeList knownNodes() {
        return known;
    }

    public NodeLauncher launcher() {
        return launcher;
    }

    private void onNodes(NodeList nodes) {
        known = nodes;
        cluster.startContext().membership().known(nodes);
        if (nodes.find(id()).isEmpty()) {
            simulation().happened(RareEvent.NODE_REMOVED);
            cluster.leave(this);
        } else if (process != null) {
            process.update(nodes);
        }
    }

    public NodeClock clock() {
        return clock;
    }

    public SimulatedCluster cluster() {
        return cluster;
    }

    @Override
    public Simulation simulation() {
        return cluster.simulation();
    }

    PlantedBug bug() {
        return cluster.setup().bug();
    }

    Timing timing() {
        boolean first = id().equals(cluster.nodes().getFirst().id());
        return bug().timing(cluster.setup().timing(), first);
    }

    ForgottenGroups forgotten() {
        return forgotten;
    }

    NodeConditions conditions() {
        return conditions;
    }

    public void setConditions(NodeConditions changed) {
        conditions = changed;
    }

    /** The disk is full up to this time of the simulation. */
    public void fillDiskUntil(long nanos) {
        diskFullUntilNanos = nanos;
    }

    boolean diskIsFull() {
        return simulation().nowNanos() < diskFullUntilNanos;
    }

    public WallClock wallClock() {
        return wallClock;
    }

    long wallClockMillis() {
        return wallClock.millis();
    }

    /** Whether no process has run here for so long. */
    boolean isDownFor(long nanos) {
        return process == null && simulation().nowNanos() - downSinceNanos >= nanos;
    }

    /** Whether it fails its canaries, and has withdrawn for that. */
    public boolean isWithdrawn() {
        return process != null && process.isWithdrawn();
    }

    /** Returns the nodes that are slow or cold, as far as this one knows. */
    public NodeSpeeds speeds() {
        return process == null ? NodeSpeeds.ALL_FAST : process.speeds();
    }

    public boolean isUp() {
        return process != null;
    }

    /** Whether a process has started, and has yet to pass its check and enter the cluster. */
    public boolean isEntering() {
        return launcher.hasProcess() && process == null;
    }

    /** Whether clients can be served: up, started, and not paused. */
    public boolean isRunning() {
        return process != null && process.isRunning();
    }

    public long starts() {
        return starts;
    }

    /** How often its directory was emptied. */
    public long wipes() {
        return wipes;
    }

    /** Returns the present store, for checkers. */
    public MemoryPartitionStore store() {
        return store;
    }

    /**
     * Returns whether the store has dropped a replica's items for a snapshot that is not complete
     * yet.
     */
    public boolean lacksItems(GroupId group) {
        return position(group).filter(position -> position.appliedLsn() == 0).isPresent();
    }

    /** Returns the store's position in a group's log. */
    @Override
    public Optional<StorePosition> position(GroupId group) {
        try (StoreView view = store.view()) {
            return Optional.ofNullable(view.position(group.value()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the status of each replica; empty if the node is down. */
    public List<ReplicaStatus> replicas() {
        return process == null || !process.started() ? List.of() : process.status();
    }

    /** Returns the status of one group's replica; empty if there is none, or the node is down. */
    public Optional<ReplicaStatus> replica(GroupId group) {
        return process == null || !process.started() ? Optional.empty() : process.status(group);
    }

    /** This node's change log; none where it is down. */
    @Override
    public Optional<ChangeLog> changes() {
        return Optional.ofNullable(process).map(NodeProcess::changes);
    }

    @Override
    public long expiryMillis() {
        return wallClockMillis() + cluster.region().retentionMillis();
    }

    public ChangeFileDamage changeFiles() {
        return changeFiles;
    }

    /** This node's MemDS; none where it is down. */
    public Optional<MemDs> memDs() {
        return Optional.ofNullable(process).map(NodeProcess::memDs);
    }

    /** A table as this node's MemDS knows it. */
    Optional<TableDescriptor> findTable(String name) {
        return memDs().flatMap(known -> known.find(RouterProcess.ACCOUNT, name));
    }

    /** Returns the archiver's last status; empty if none runs here. */
    public Optional<ArchiveStatus> archiveStatus() {
        return Optional.ofNullable(process)
                .flatMap(NodeProcess::archive)
                .flatMap(ArchiveProcess::status);
    }

    /** Describes the router's unfinished work; empty if there is none, or the node is down. */
    public Optional<String> busyRouter() {
        return Optional.ofNullable(process).flatMap(running -> running.router().pendingWork());
    }

    /** Replicas that it has dropped, and remembers. */
    public List<ReplicaDescriptor> tombstones() {
        return process == null ? List.of() : process.tombstones();
    }

    /** Views of the store that are held open, each of which keeps old files from being deleted. */
    public int openViews() {
        return process == null ? 0 : process.openViews();
    }

    /** How long its process has been entering, or has run since it entered. */
    public long upNanos() {
        return simulation().nowNanos() - startedAtNanos;
    }

    /**
     * Whether its disk is or was damaged, so that it may refuse to start, and replicas may stop.
     */
    public boolean damaged() {
        return damaged;
    }

    /** Whether it will never start again: the rest of the cluster goes on without it. */
    public boolean lost() {
        return lost;
    }

    /** Makes a disk operation fail after this many have succeeded. */
    public void arm(SimulatedDisk.Fault fault, int passing) {
        armed = fault;
        disk.armAfter(fault, passing);
    }

    /** Cancels any armed disk fault. */
    public void disarm() {
        disk.disarm();
    }

    /** Starts the process; it takes part after a while. */
    public void start() {
        if (launcher.hasProcess() || lost || !cluster.has(this)) {
            return;
        }
        starts++;
        startedAtNanos = simulation().nowNanos();
        launcher.start();
        if (isEntering() && launcher.hasFlags()) {
            cluster.enters(this);
        }
    }

    private final class LaunchedMachine implements NodeLauncher.Machine {
        @Override
        public ClusterNode descriptor() {
            return descriptor;
        }

        @Override
        public NodeClock clock() {
            return clock;
        }

        @Override
        public boolean damaged() {
            return damaged;
        }

        @Override
        public void run(Runnable action) {
            if (process == null) {
                action.run();
            } else {
                process.run(action);
            }
        }

        @Override
        public boolean answersStartChecks() {
            return cluster.versions().offeredBy(SimulatedNode.this) >= FeatureLevel.START_CHECK;
        }

        @Override
        public void begins(NodeId identity) {
            cluster.register(identity, SimulatedNode.this);
        }

        @Override
        public MemberPort startRoles(
                Disk directory, IdentityFiles.PlannedStart start, Entered entered)
                throws IOException {
            adopt(start.identity().nodeId(), entered);
            int level = cluster.versions().inForceAt(SimulatedNode.this);
            NodeProcess opened =
                    new NodeProcess(
                            SimulatedNode.this, new NodeFiles(directory, start, level), store);
            process = opened;
            incarnations = start.incarnations();
            startedAtNanos = simulation().nowNanos();
            opened.after(START.draw(random), opened::start);
            return opened.member();
        }

        @Override
        public void crash() {
            SimulatedNode.this.crash(random.nextBoolean() ? Crash.POWER : Crash.PROCESS);
        }

        @Override
        public void failed(Exception cause) {
            if (process != null) {
                cluster.observer().failed(SimulatedNode.this, cause);
                return;
            }
            exit();
            switch (cause) {
                case StaleCopyException _ -> refuse(RareEvent.RESTORED_NODE_REFUSED, cause);
                case CorruptWalException _, DamagedFileException _ ->
                        refuse(RareEvent.LOG_REFUSED, cause);
                default -> cluster.observer().cannotStart(SimulatedNode.this, cause);
            }
        }

        @Override
        public void refused(boolean isMember) {
            exit();
            if (isMember) {
                lost = true;
                simulation().happened(RareEvent.WIPED_NODE_REFUSED);
            } else {
                cluster.leave(SimulatedNode.this);
            }
        }

        @Override
        public void brokeMembership(String what) {
            cluster.observer().brokeMembership(SimulatedNode.this, what);
        }
    }

    Optional<ClockProcess> clocks() {
        return Optional.ofNullable(process).map(NodeProcess::clocks);
    }

    /** Takes the identity with which the node has entered, which is new after a lost disk. */
    private void adopt(NodeId identity, Entered entered) {
        NodeId former = id();
        descriptor =
                new ClusterNode(
                        identity,
                        descriptor.zone(),
                        descriptor.name(),
                        "",
                        false,
                        descriptor.roles());
        copy = identity.equals(former) ? copy : null;
        damaged &= !launcher.isEmptied();
        cluster.entered(this, former, entered.initialCluster());
        entered.nodes().subscribe(this::onNodes);
    }

    private void exit() {
        launcher.end();
        disk.killProcess();
    }

    private void refuse(RareEvent event, Exception cause) {
        if (!damaged) {
            cluster.observer().cannotStart(this, cause);
            return;
        }
        lost = true;
        simulation().happened(event);
        simulation().note("node " + name() + " is lost: " + cause.getMessage());
    }

    /** Stops the process gracefully, after it has transferred its leaderships. */
    public void stop(Runnable then) {
        NodeProcess stopping = process;
        if (stopping != null) {
            stopping.transferLeaderships();
            endAfterTransfers(stopping, then);
        }
    }

    private void endAfterTransfers(NodeProcess stopping, Runnable then) {
        if (!stopping.hasTransferredLeaderships()) {
            stopping.after(NANOS_PER_MILLI, () -> endAfterTransfers(stopping, then));
            return;
        }
        stopping.after(
                LAST_ANSWERS_NANOS,
                () -> {
                    crash(Crash.PROCESS);
                    then.run();
                });
    }

    public void crash(Crash kind) {
        NodeProcess ended = process;
        if (!launcher.hasProcess()) {
            return;
        }
        launcher.end();
        switch (kind) {
            case POWER -> {
                simulation().happened(RareEvent.POWER_LOST);
                disk.crash(random);
            }
            case PROCESS -> {
                simulation().happened(RareEvent.PROCESS_KILLED);
                disk.killProcess();
            }
        }
        if (ended == null) {
            simulation().happened(RareEvent.ENTRY_INTERRUPTED);
            simulation().note("node " + name() + " crashes before it has entered");
            return;
        }
        process = null;
        downSinceNanos = simulation().nowNanos();
        ended.end();
        int unflushed = store.unflushedWrites();
        int kept = random.nextInt(unflushed + 1);
        if (kept < unflushed) {
            simulation().happened(RareEvent.STORE_TAIL_LOST);
        }
        store = store.crash(kept);
        if (bug() == PlantedBug.WIPED_DISK_VOTES) {
            disk.wipe();
            launcher.forgeIdentity();
            forgotten.clear();
            store = new MemoryPartitionStore();
        }
        cluster.observer().crashed(this);
        cluster.connectionsLost(id());
    }

    // ---- Damage

    /** The machine loses power, and never starts again. */
    public void destroy() {
        crash(Crash.POWER);
        lost = true;
    }

    /** Empties the directory of a node that is down. */
    public void wipe() {
        if (!launcher.hasProcess()) {
            launcher.diskEmptied();
            damaged = true;
            peerIncarnations.clear();
            wipes++;
            disk.wipe();
            forgotten.clear();
            store = new MemoryPartitionStore();
            simulation().happened(RareEvent.DIRECTORY_WIPED);
        }
    }

    /**
     * Lets the next starts of an emptied node have {@code --disk-replaced}. If the cluster's nodes
     * have changed, they also get the present nodes and {@code --join}.
     */
    public void replaceDisk() {
        lost = false;
        launcher.replaceDisk();
        cluster.versions().diskReplaced(this);
        if (cluster.startContext().membership().hasChanged() && cluster.has(this)) {
            cluster.configureToJoin(this);
        }
    }

    /** Keeps a copy of what is durable on the disk now, to be restored later. */
    public void copyDisk() {
        IncarnationHistory present = incarnations;
        if (copy == null && process != null && present != null) {
            copy = new DiskCopy(disk.image(), store.copyOfDurable(), present.incarnation());
        }
    }

    /**
     * Returns whether a copy exists, and all peers know a later incarnation than the copy's. Only
     * then can they detect a stale copy (see {@code IncarnationHistory}).
     */
    public boolean mayRestoreCopy() {
        DiskCopy kept = copy;
        if (kept == null) {
            return false;
        }
        for (SimulatedNode other : cluster.nodes()) {
            if (other != this
                    && other.peerIncarnations.getOrDefault(id(), 0L) <= kept.incarnation()) {
                return false;
            }
        }
        return true;
    }

    /** Restores the disk from the copy, if the node is down. */
    public void restoreCopy() {
        DiskCopy kept = copy;
        if (!launcher.hasProcess() && kept != null) {
            damaged = true;
            launcher.diskRestored();
            disk.restore(kept.image());
            forgotten.clear();
            store = kept.store().copyOfDurable();
            simulation().happened(RareEvent.DISK_RESTORED);
        }
    }

    void takeDirectoryOf(SimulatedNode original) {
        disk.restore(original.disk.image());
        store = original.store.copyOfDurable();
        known = original.known;
        launcher.diskCopiedFrom(original.launcher);
        damaged = original.damaged;
    }

    void noteIncarnation(NodeId peer, IncarnationHistory theirs) {
        peerIncarnations.merge(peer, theirs.incarnation(), Math::max);
    }

    /** Notifies a peer that its history lacks an incarnation which this node has seen. */
    void refuses(NodeId peer, IncarnationHistory theirs) {
        SimulatedNode refused = cluster.node(peer);
        Address storage = Address.storage(peer);
        cluster.network().notice(storage, id(), () -> refused.refusedBy(this, theirs));
    }

    /** Stops the refused incarnation, and marks the node as lost. */
    private void refusedBy(SimulatedNode peer, IncarnationHistory refused) {
        if (process != null && refused.equals(incarnations)) {
            crash(Crash.PROCESS);
            refuse(
                    RareEvent.RESTORED_NODE_REFUSED,
                    new IOException(
                            peer.name() + " knows an incarnation that is not in its history"));
        }
    }

    /** Returns the latest incarnation; null before the first start. */
    @Nullable IncarnationHistory incarnations() {
        return incarnations;
    }

    /**
     * Flips a bit of a file of the log, where it holds what was synced long ago.
     *
     * @return false where the log is too short for that
     */
    public boolean flipBitOfLog() {
        try {
            boolean flipped = NodeFiles.flipBitOfLog(disk, random);
            if (flipped) {
                damaged = true;
                simulation().happened(RareEvent.LOG_BIT_FLIPPED);
            }
            return flipped;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Records that the store has damage that may stay, as it does below the feature level of
     * repairs.
     */
    public void markDamaged() {
        damaged = true;
    }

    /** A node that is down finds a store that cannot be opened, and begins an empty one. */
    public void loseStore() {
        if (process == null) {
            damaged = true;
            store = new MemoryPartitionStore();
            simulation().happened(RareEvent.STORE_LOST);
        }
    }

    /** Stops the node after a disk failure, which is the correct reaction. */
    void ioFailed(NodeProcess failed, IOException cause) {
        if (failed == process) {
            simulation()
                    .happened(
                            switch (armed) {
                                case SYNC -> RareEvent.SYNC_FAILED;
                                case WRITE -> RareEvent.WRITE_FAILED;
                                case DIRECTORY_SYNC -> RareEvent.DIRECTORY_SYNC_FAILED;
                            });
        }
        stopped(failed, cause);
    }

    /** The process has stopped by itself. */
    void stopped(NodeProcess stopped, Throwable cause) {
        if (stopped == process) {
            simulation().note("node " + name() + " stops: " + cause);
            crash(Crash.PROCESS);
        }
    }

    /** Stops all threads of the process for a while. */
    public void pause(long nanos) {
        pause(nanos, () -> simulation().note("node " + name() + " goes on"));
    }

    /**
     * Like {@link #pause(long)}, and runs the action in place of a note before the process goes on.
     */
    public void pause(long nanos, Runnable onEnd) {
        NodeProcess current = process;
        if (current == null || !current.isRunning()) {
            return;
        }
        current.pause();
        simulation()
                .after(
                        nanos,
                        () -> {
                            if (current == process) {
                                onEnd.run();
                                current.resume();
                            }
                        });
    }

    /** An operator asks the control plane by way of this node; nothing happens where it is down. */
    public void administer(AdminRequest request, Consumer<AdminResponse> then) {
        NodeProcess current = process;
        if (current != null) {
            current.run(() -> current.router().administer(request, then));
        }
    }

    /**
     * Sends a client's request to the router of this node.
     *
     * @return false if no router accepts the connection, so nothing was done
     */
    public boolean request(ClientCall call, ApiRequest request) {
        if (process == null || !process.started() || !descriptor.has(NodeRole.ROUTER)) {
            return false;
        }
        process.router().request(call, request);
        return true;
    }

    @Nullable Envelope route(Envelope envelope) {
        return process == null ? envelope : process.relay().route(envelope);
    }

    boolean deliver(Envelope envelope, IncarnationHistory sender) {
        if (process == null || !envelope.to().node().equals(id())) {
            return false;
        }
        process.deliver(envelope, sender);
        return true;
    }

    /** Gives the router an answer from the node's own transport. */
    void answerRouter(Envelope envelope) {
        NodeProcess current = process;
        if (current != null && current.started()) {
            current.run(() -> current.router().receive(envelope));
        }
    }

    void undelivered(Envelope envelope) {
        if (process != null) {
            NodeProcess current = process;
            current.run(() -> current.relay().undelivered(envelope));
        }
    }

    void disconnected(NodeId node) {
        if (process != null && !process.relay().isRelayed(node)) {
            NodeProcess current = process;
            current.run(() -> current.router().giveUp(node, 0));
        }
    }
}
