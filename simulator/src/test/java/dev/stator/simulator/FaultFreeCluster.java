package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Timing;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.Guarantees;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.Workload;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** A simulated cluster with one table, to which nothing happens but what a test does. */
abstract class FaultFreeCluster {
    static final long MILLIS = 1_000_000;
    static final long SECOND = 1_000 * MILLIS;
    static final String TABLE = "accounts";

    static final UsualConditions USUAL = UsualConditions.DEFAULT;

    final Simulation simulation;
    final SimulatedCluster cluster;
    final List<String> failures = new ArrayList<>();

    /** Writes without an answer. */
    int inFlight;

    /** Of the writes that were answered. */
    long slowestNanos;

    FaultFreeCluster(int nodes) {
        this(nodes, 0);
    }

    /**
     * @param latecomers machines that may join
     */
    FaultFreeCluster(int nodes, int latecomers) {
        this(nodes, latecomers, 1);
    }

    FaultFreeCluster(int nodes, int latecomers, long seed) {
        simulation = new Simulation(seed, new Trace(0, _ -> {}));
        cluster =
                new SimulatedCluster(
                        simulation,
                        new SimulatedCluster.Setup(
                                nodes,
                                latecomers,
                                false,
                                1,
                                Timing.DEFAULT,
                                USUAL,
                                PlantedBug.NONE),
                        new Observer());
    }

    /** A shard of the node has done something. */
    void afterStorageEvent(SimulatedNode node) {}

    /** A role of a node has sent a message. */
    void onSent(Envelope envelope) {}

    private final class Observer implements ClusterObserver {
        @Override
        public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {
            afterStorageEvent(node);
        }

        @Override
        public void sent(Envelope envelope) {
            onSent(envelope);
        }

        @Override
        public void applied(SimulatedNode node, StoreBatch batch) {}

        @Override
        public void crashed(SimulatedNode node) {}

        @Override
        public void replicaStopped(SimulatedNode node, GroupId group, String reason) {
            failures.add(node.name() + ", " + group + ": " + reason);
        }

        @Override
        public void failed(SimulatedNode node, Throwable cause) {
            failures.add(node.name() + ": " + cause);
        }

        @Override
        public void cannotStart(SimulatedNode node, Throwable cause) {
            failures.add(node.name() + ": " + cause);
        }
    }

    Workload createTable(int partitions) {
        cluster.nodes().forEach(SimulatedNode::start);
        simulation.runFor(SECOND);
        Workload workload =
                new Workload(cluster, new Checkers(simulation, new Guarantees(simulation, true)));
        workload.createWideTable(TABLE, partitions);
        while (!workload.tablesReady()) {
            assertThat(simulation.nowNanos()).isLessThan(20 * SECOND);
            simulation.runFor(100 * MILLIS);
        }
        simulation.runFor(3 * SECOND);
        return workload;
    }

    /** In which ballot each group is served. */
    SortedMap<GroupId, Ballot> leaders() {
        SortedMap<GroupId, Ballot> leaders = new TreeMap<>();
        for (SimulatedNode node : cluster.nodes()) {
            for (ReplicaStatus replica : node.replicas()) {
                if (replica.serves()) {
                    leaders.put(replica.group(), replica.leaderBallot());
                }
            }
        }
        return leaders;
    }

    /** A write has ended with an error, or with its router. */
    void writeFailed(String how) {
        failures.add(how);
    }

    static ApiRequest put(int item) {
        ItemKey key = new ItemKey(TABLE, "item" + item, "one");
        return new PutItemRequest(
                TABLE,
                WorkloadItems.item(
                        key, ItemImage.of(OptionalLong.of(1), OptionalLong.empty()), 1, 0),
                WriteCondition.NONE,
                ExpressionAttributes.NONE,
                new WriteReturns(
                        ReturnValue.NONE,
                        ReturnConsumedCapacity.NONE,
                        ReturnItemCollectionMetrics.NONE));
    }

    void write(SimulatedNode router, int item) {
        String key = "item" + item;
        inFlight++;
        long sentNanos = simulation.nowNanos();
        boolean sent =
                router.request(
                        new ClientCall() {
                            @Override
                            public void answered(ApiResponse response) {
                                inFlight--;
                                slowestNanos =
                                        Math.max(slowestNanos, simulation.nowNanos() - sentNanos);
                            }

                            @Override
                            public void failed(ApiError error) {
                                writeFailed(key + " by way of " + router.name() + ": " + error);
                            }

                            @Override
                            public void lost() {
                                writeFailed(key + ": the router of " + router.name() + " ended");
                            }
                        },
                        put(item));
        assertThat(sent).isTrue();
    }
}
