package dev.stator.simulator.global;

import dev.stator.core.format.StoreKey;
import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.admin.OperatorRequest;
import dev.stator.core.operations.admin.OperatorResponse;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.wire.AdminRequest;
import dev.stator.core.wire.AdminResponse;
import dev.stator.core.wire.Envelope;
import dev.stator.model.admin.ReplicationCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.replication.Timing;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.Guarantees;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.RegionSetting;
import dev.stator.simulator.cluster.ShardWatch;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.TriggerProcess;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.fault.Nemesis;
import dev.stator.simulator.fault.Swarm;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.ExpiringTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** One cluster of a history, with its faults and its own checkers. */
final class Region {
    static final String TABLE = ExpiringTable.NAME;

    static final ApiRequest LISTING =
            new OperatorRequest(
                    Operation.LIST_REPLICATION,
                    new ReplicationCall.ListReplication(Optional.empty()));

    private static final int NODES = 3;
    private static final int PARTITIONS_MAX = 8;
    private static final int JUMPING_ONE_IN = 5;

    final String name;
    final VersionChecker.Replica replica;
    final Checkers checkers;

    private final Script script;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final RegionSetting setting;
    private final Swarm swarm;
    private final long strikesMax;
    private final TriggerProcess.Wiring wiring;
    private final List<Nemesis> nemeses = new ArrayList<>();

    private SimulatedCluster cluster;
    private boolean hasFaults;
    private boolean isRestored;
    private boolean isRestoreKnown;
    private boolean keepsTable;
    private long formerAheadMillisMax;

    /** The disks of all nodes at one moment. */
    record Copy(SimulatedCluster cluster, ReplicaLog log) {}

    Region(
            Script script,
            RegionSetting setting,
            FaultPlan plan,
            VersionChecker.Replica replica,
            TriggerProcess.Wiring wiring) {
        this.script = script;
        this.simulation = script.simulation();
        this.setting = setting;
        this.name = setting.name();
        this.replica = replica;
        this.wiring = wiring;
        this.strikesMax = plan.strikesMax();
        this.random = simulation.split();
        this.swarm = draw(plan.kinds());
        this.checkers = new Checkers(simulation, new Guarantees(simulation, leasesHold()));
        UsualConditions usual = swarm.backlogs() ? swarm.usual().withBacklogs() : swarm.usual();
        this.cluster =
                new SimulatedCluster(
                        simulation,
                        new SimulatedCluster.Setup(
                                NODES,
                                0,
                                false,
                                swarm.shards(),
                                Timing.DEFAULT,
                                usual,
                                PlantedBug.NONE),
                        new Observer(false));
    }

    /** Faults are rarer than in one cluster, since a round needs all regions to work. */
    private Swarm draw(List<Fault> kinds) {
        Swarm drawn = Swarm.draw(random.split(), kinds);
        List<Fault> lots = new ArrayList<>(drawn.lots());
        if (random.nextInt(JUMPING_ONE_IN) == 0 && kinds.contains(Fault.JUMP)) {
            lots.addAll(List.of(Fault.JUMP, Fault.JUMP));
        }
        UsualConditions usual = drawn.usual().atHighestLevel();
        return drawn.withLots(lots)
                .withEveryNanosMax(2 * drawn.everyNanosMax())
                .withUsual(random.nextInt(3) == 0 ? usual.withSplits(Script.SECOND) : usual);
    }

    void start() {
        cluster.placeIn(setting);
        cluster.addTriggers(wiring);
        cluster.splitUpTo(PARTITIONS_MAX);
        cluster.nodes().forEach(SimulatedNode::start);
        nemeses.add(new Nemesis(cluster, swarm, strikesMax));
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    void setFaults(boolean on) {
        hasFaults = on;
        if (on) {
            nemeses.getLast().start(List.of());
            if (swarm.brings(Fault.DAMAGE)) {
                nemeses.getLast().damageChangeLogs();
            }
        } else {
            nemeses.getLast().stop();
        }
    }

    List<Map<Fault, Long>> faults() {
        return nemeses.stream().map(Nemesis::counts).toList();
    }

    boolean leasesHold() {
        return swarm.clocksWithinBound();
    }

    boolean keepsStreams() {
        return setting.retentionMillis() == RegionSetting.ALONE.retentionMillis();
    }

    boolean wasAClockWrong() {
        return isRestored
                || cluster.nodes().stream().anyMatch(node -> node.wallClock().hasJumped());
    }

    void setClockErrors(long millis) {
        simulation.note("the wall clocks of %s are off by %d ms".formatted(name, millis));
        cluster.nodes().forEach(node -> node.wallClock().setErrorMillis(millis));
    }

    /** Returns how far any of its wall clocks has ever been ahead. */
    long aheadMillisMax() {
        return cluster.nodes().stream()
                .mapToLong(node -> node.wallClock().aheadMillisMax())
                .reduce(formerAheadMillisMax, Math::max);
    }

    /** Returns whether the table serves clients, and nobody has asked to delete it. */
    boolean keepsTable() {
        return keepsTable;
    }

    void setKeepsTable(boolean keeps) {
        keepsTable = keeps;
    }

    Copy copy() {
        return new Copy(cluster.copy(), replica.log().copy());
    }

    /** Copies the disks for a second cluster, which no checker watches. */
    SimulatedCluster copyAside() {
        return cluster.copy(new Observer(true));
    }

    /** Starts a second cluster under this region's name. */
    void startAside(SimulatedCluster copy, TriggerProcess.Wiring ofCopy) {
        simulation.note("a copy of " + name + " starts beside it");
        copy.placeIn(setting);
        copy.addTriggers(ofCopy);
        copy.nodes().forEach(SimulatedNode::start);
    }

    /** Replaces all machines by those of a copy. */
    void restore(Copy copy) {
        simulation.note(name + " is restored from a copy of its disks");
        nemeses.getLast().stop();
        cluster.nodes().forEach(SimulatedNode::destroy);
        isRestored = true;
        formerAheadMillisMax = aheadMillisMax();
        replica.replaceLog(copy.log());
        cluster = copy.cluster();
        start();
        setFaults(hasFaults);
    }

    /** A restore that loses only the last seconds may go unnoticed until a verification. */
    boolean mayHideItsRestore() {
        return isRestored && !isRestoreKnown;
    }

    /** The peers will know of the writes that the next restore loses. */
    void makeRestoreKnown() {
        isRestoreKnown = true;
    }

    boolean isRestored() {
        return isRestored;
    }

    // ---- Requests

    /** Sends a request to any router that is up. */
    void send(ApiRequest request, Consumer<ApiResponse> answered, Consumer<ApiError> failed) {
        ClientCall call = ClientCall.of(ClientCall.ACCOUNT, answered, failed);
        int first = random.nextInt(NODES);
        for (int i = 0; i < NODES; i++) {
            if (cluster.nodes().get((first + i) % NODES).request(call, request)) {
                return;
            }
        }
        simulation.after(
                Script.MILLIS,
                () -> failed.accept(new ApiError.ServiceUnavailable(name + " is down")));
    }

    /** Sends a request once, and waits for its end. */
    Optional<ApiResponse> attempt(ApiRequest request) {
        return script.attempt(then -> offer(request, then));
    }

    /** Repeats a request until it is served. */
    <R extends ApiResponse> R ask(ApiRequest request, Class<R> type) {
        return type.cast(
                script.<ApiResponse>result(
                        name + " serves " + request, then -> offer(request, then)));
    }

    private void offer(ApiRequest request, Consumer<Optional<ApiResponse>> then) {
        send(
                request,
                response -> then.accept(Optional.of(response)),
                error -> {
                    simulation.note(
                            "%s refuses %s: %s"
                                    .formatted(name, request.operation(), error.message()));
                    then.accept(Optional.empty());
                });
    }

    /** Asks auto-admin for the table, and waits for the answer. */
    Optional<TableDescriptor> table() {
        return script.result(
                name + " describes its table",
                then -> {
                    SimulatedNode node = cluster.nodes().get(random.nextInt(NODES));
                    if (node.isRunning()) {
                        node.administer(
                                new AdminRequest.DescribeTable(ClientCall.ACCOUNT, TABLE),
                                response -> then.accept(described(response)));
                    } else {
                        then.accept(Optional.empty());
                    }
                });
    }

    private static Optional<Optional<TableDescriptor>> described(AdminResponse response) {
        return switch (response) {
            case AdminResponse.Table found -> Optional.of(Optional.of(found.table()));
            case AdminResponse.Failed(ApiError.ResourceNotFound _) -> Optional.of(Optional.empty());
            default -> Optional.empty();
        };
    }

    /** Returns empty if the table is regional or missing. */
    Optional<GlobalTable> global() {
        return table().map(table -> table.settings().global());
    }

    /** Returns what the replicator reports to an operator. */
    List<ReplicationCall.PeerRegion> peers() {
        return peersIn(ask(LISTING, ApiResponse.class));
    }

    static List<ReplicationCall.PeerRegion> peersIn(ApiResponse listing) {
        return ((ReplicationCall.Replication) ((OperatorResponse<?>) listing).answer())
                .tables().stream().flatMap(table -> table.peers().stream()).toList();
    }

    /**
     * Gives the items to the checker of versions, and all else to the checkers of a cluster. Those
     * cannot follow a log that goes back, so they get only failures after a restore.
     */
    private final class Observer implements ClusterObserver {
        private final boolean isAside;

        Observer(boolean isAside) {
            this.isAside = isAside;
        }

        private boolean isFollowed() {
            return !isRestored && !isAside;
        }

        @Override
        public List<ShardWatch> watchesOf(SimulatedNode node, int shard) {
            return isFollowed() ? checkers.watchesOf(node, shard) : List.of();
        }

        @Override
        public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {
            if (!isAside) {
                checkers.storageEvent(node, replicas);
            }
        }

        @Override
        public void sent(Envelope envelope) {
            if (!isAside) {
                checkers.sent(envelope);
            }
        }

        @Override
        public void applied(SimulatedNode node, StoreBatch batch) {
            if (isFollowed()) {
                batch.writes().stream()
                        .filter(write -> StoreKey.isItem(write.key()))
                        .forEach(write ->
                                checkers.loads(
                                        new TableId(ByteBuffer.wrap(write.key()).getLong())));
                checkers.applied(node, batch);
            }
            if (!isAside) {
                replica.log().applied(batch, replica);
            }
        }

        @Override
        public void repaired(SimulatedNode node, StoreBatch batch) {
            if (isFollowed()) {
                checkers.repaired(node, batch);
            }
        }

        @Override
        public void filled(SimulatedNode node, GroupId group) {
            if (isFollowed()) {
                checkers.filled(node, group);
            }
        }

        @Override
        public void crashed(SimulatedNode node) {
            if (!isAside) {
                checkers.crashed(node);
            }
        }

        @Override
        public void replicaStopped(SimulatedNode node, GroupId group, String reason) {
            checkers.replicaStopped(node, group, reason);
        }

        @Override
        public void failed(SimulatedNode node, Throwable cause) {
            checkers.failed(node, cause);
        }

        @Override
        public void cannotStart(SimulatedNode node, Throwable cause) {
            checkers.cannotStart(node, cause);
        }
    }
}
