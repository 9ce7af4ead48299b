package dev.stator.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.controlplane.autoadmin.context.StreamPeriods;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.Limits;
import dev.stator.replication.Timing;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.NetworkConditions;
import dev.stator.simulator.cluster.NodeConditions;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.Workload;
import dev.stator.storagenode.shard.ReplicaStatus;
import dev.stator.storagenode.shard.port.SplitLimits;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A partition of three simulated nodes with one writer, and a member that misses writes. */
final class BusyPartition implements ClusterObserver {
    private static final long MILLIS = 1_000_000;
    static final long SECOND = 1_000 * MILLIS;
    private static final String TABLE = "archive";
    static final int ITEMS = 300;
    private static final int ITEM_BYTES = 200;

    /** Below what the writes during a copy add, so that its log cannot be kept as a whole. */
    private static final long CATCH_UP_BYTES = 60_000;

    enum Break {
        RECEIVER_LOSES_POWER,
        LEADER_LOSES_POWER,
        NETWORK_IS_CUT
    }

    final Simulation simulation;
    private final SplittableRandom random;
    final Violations violations;
    private final SyncedLogChecker syncedLogs;
    private final FlushChecker flushes;
    private final LogAgreementChecker log;
    private final SimulatedCluster cluster;
    final SimulatedNode receiver;
    private final GroupId group;
    long writes;
    long longestLog;

    BusyPartition(long seed, PlantedBug bug, int level, boolean backlogs) {
        simulation = new Simulation(seed, new Trace(0, _ -> {}));
        random = simulation.split();
        violations = new Violations(simulation);
        syncedLogs = new SyncedLogChecker(violations);
        flushes = new FlushChecker(violations);
        log = new LogAgreementChecker(violations, List.of(), _ -> {});
        cluster =
                new SimulatedCluster(
                        simulation,
                        new SimulatedCluster.Setup(
                                3, 0, false, 1, Timing.DEFAULT, conditions(level, backlogs), bug),
                        this);
        cluster.nodes().forEach(SimulatedNode::start);
        simulation.runFor(SECOND);
        Workload workload =
                new Workload(cluster, new Checkers(simulation, new Guarantees(simulation, true)));
        workload.createTable(TABLE, true);
        runUntil(workload::tablesReady);
        for (int item = 0; item < ITEMS; item++) {
            write(item);
            simulation.runFor(MILLIS);
        }
        simulation.runFor(SECOND);
        group =
                cluster.nodes().getFirst().replicas().stream()
                        .max(Comparator.comparingLong(ReplicaStatus::lastLsn))
                        .orElseThrow()
                        .group();
        receiver = cluster.nodes().stream().filter(node -> !leads(node)).toList().getLast();
    }

    private static UsualConditions conditions(int level, boolean backlogs) {
        return new UsualConditions(
                new NodeConditions(
                        Latency.micros(200, 2_000),
                        Latency.micros(20, 5_000),
                        Latency.micros(1_000, 20_000),
                        Latency.micros(200_000, 400_000),
                        64 << 20),
                NetworkConditions.healthy(Latency.micros(100, 2_000)),
                new Limits(16, 1 << 20, 1_000, 1 << 20, 25_000, CATCH_UP_BYTES, 1 << 20, 200),
                true,
                false,
                StreamPeriods.DEFAULT.shardMillis(),
                level,
                SplitLimits.DEFAULT,
                backlogs);
    }

    private Stream<ReplicaStatus> replica(SimulatedNode node) {
        return node.replicas().stream().filter(replica -> replica.group().equals(group));
    }

    private boolean leads(SimulatedNode node) {
        return replica(node).anyMatch(ReplicaStatus::leads);
    }

    /** The receiver is down until the log is truncated, and comes back. */
    void begin() {
        receiver.crash(SimulatedNode.Crash.POWER);
        for (int i = 0; i < ITEMS; i++) {
            write(random.nextInt(ITEMS));
            simulation.runFor(5 * MILLIS);
        }
        receiver.start();
        writeUntil(() -> receiver.lacksItems(group));
    }

    SimulatedNode leader() {
        return cluster.nodes().stream().filter(this::leads).toList().getFirst();
    }

    /** The node loses its power just after it was given a write, and misses so many more. */
    void writeWithout(SimulatedNode node, int count) {
        write(0);
        simulation.runFor(random.nextLong(3 * MILLIS));
        node.crash(SimulatedNode.Crash.POWER);
        simulation.runFor(3 * SECOND);
        for (int i = 0; i < count; i++) {
            write(random.nextInt(ITEMS));
            simulation.runFor(5 * MILLIS);
        }
        simulation.runFor(2 * SECOND);
    }

    /** Writes go on until the node, which starts, has all that its leader has cut. */
    void bringBack(SimulatedNode node) {
        long lacked = replica(leader()).findAny().orElseThrow().baseLsn();
        node.start();
        writeUntil(
                () -> replica(node).anyMatch(its -> its.hasItems() && its.committedLsn() > lacked));
    }

    void awaitLeader() {
        runUntil(() ->
                cluster.nodes().stream().flatMap(this::replica).anyMatch(ReplicaStatus::serves));
    }

    void breakOff(Break how) {
        long at = simulation.nowNanos() + (800 + random.nextLong(1_500)) * MILLIS;
        writeUntil(() -> simulation.nowNanos() >= at);
        assertThat(receiver.lacksItems(group)).as("the copy is under way").isTrue();
        SimulatedNode leader = leader();
        if (how == Break.NETWORK_IS_CUT) {
            SimulatedNetwork.Cut cut = cluster.network().cut().link(leader.id(), receiver.id());
            long repairedAt = simulation.nowNanos() + Timing.DEFAULT.stallNanos() + SECOND;
            while (simulation.nowNanos() < repairedAt) {
                write(random.nextInt(ITEMS));
                simulation.runFor(SECOND / 10);
            }
            cut.repair();
        } else {
            SimulatedNode node = how == Break.LEADER_LOSES_POWER ? leader : receiver;
            node.crash(SimulatedNode.Crash.POWER);
            simulation.runFor(SECOND / 2);
            node.start();
        }
    }

    void end() {
        writeUntil(() -> replica(receiver).anyMatch(ReplicaStatus::hasItems));
    }

    private void runUntil(BooleanSupplier done) {
        long end = simulation.nowNanos() + 60 * SECOND;
        while (!done.getAsBoolean() && !simulation.stopped()) {
            assertThat(simulation.nowNanos()).as("the time").isLessThan(end);
            simulation.runFor(20 * MILLIS);
        }
    }

    private void writeUntil(BooleanSupplier done) {
        runUntil(() -> {
            // The row that is copied last changes most often.
            write(random.nextInt(3) == 0 ? ITEMS - 1 : random.nextInt(ITEMS));
            return done.getAsBoolean();
        });
    }

    private void write(int item) {
        ItemKey key = new ItemKey(TABLE, "all", "item%03d".formatted(item));
        ItemImage image = ItemImage.of(OptionalLong.of(++writes), OptionalLong.empty());
        put(cluster, key, WorkloadItems.item(key, image, writes, ITEM_BYTES));
    }

    /** By the first node that takes it; nobody waits for the answer. */
    static void put(SimulatedCluster cluster, ItemKey key, Item item) {
        PutItemRequest put =
                new PutItemRequest(
                        key.table(),
                        item,
                        WriteCondition.NONE,
                        ExpressionAttributes.NONE,
                        new WriteReturns(
                                ReturnValue.NONE,
                                ReturnConsumedCapacity.NONE,
                                ReturnItemCollectionMetrics.NONE));
        for (SimulatedNode node : cluster.nodes()) {
            if (node.request(new Unheeded(), put)) {
                return;
            }
        }
    }

    long times(RareEvent event) {
        return simulation.events().times(event);
    }

    @Override
    public List<ShardMonitor> monitorsOf(SimulatedNode node, int shard) {
        return List.of(syncedLogs.monitorOf(node, shard), flushes.monitorOf(node));
    }

    @Override
    public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {
        for (ReplicaStatus replica : replicas) {
            if (replica.leads()) {
                longestLog = Math.max(longestLog, replica.lastLsn() - replica.baseLsn());
            }
        }
    }

    @Override
    public void applied(SimulatedNode node, StoreBatch batch) {
        log.applied(node.id(), batch);
    }

    @Override
    public void snapshotInstalled(SimulatedNode node, GroupId whole) {
        log.snapshots().snapshotInstalled(node, whole);
    }

    @Override
    public void crashed(SimulatedNode node) {
        log.crashed(node.id());
    }

    @Override
    public void replicaStopped(SimulatedNode node, GroupId stopped, String reason) {
        violations.add(Property.INVARIANTS, reason);
    }

    @Override
    public void failed(SimulatedNode node, Throwable cause) {
        throw new AssertionError(node.name(), cause);
    }

    @Override
    public void cannotStart(SimulatedNode node, Throwable cause) {
        failed(node, cause);
    }

    private static final class Unheeded implements ClientCall {

        @Override
        public void answered(ApiResponse response) {}

        @Override
        public void failed(ApiError error) {}

        @Override
        public void lost() {}
    }
}
