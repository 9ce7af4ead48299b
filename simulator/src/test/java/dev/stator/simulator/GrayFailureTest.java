package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.autoadmin.AutoAdmin;
import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.operations.api.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.ExpressionAttributes;
import dev.stator.core.operations.api.PutItemRequest;
import dev.stator.core.operations.api.ReturnConsumedCapacity;
import dev.stator.core.operations.api.ReturnItemCollectionMetrics;
import dev.stator.core.operations.api.ReturnValue;
import dev.stator.core.operations.api.WriteCondition;
import dev.stator.core.operations.api.WriteReturns;
import dev.stator.core.store.StoreBatch;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.ItemForm;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Limits;
import dev.stator.replication.Timing;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.Guarantees;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.NetworkConditions;
import dev.stator.simulator.cluster.NodeConditions;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Gray failures (ATC'22, section 6.2): all messages from one member to another are lost, and
 * everything else arrives. Whoever leads still hears a quorum, and is heard by it.
 */
class GrayFailureTest {
    private static final long MILLIS = 1_000_000;
    private static final long SECOND = 1_000 * MILLIS;
    private static final long LOST_NANOS = 60 * SECOND;
    private static final long WRITE_EVERY_NANOS = 250 * MILLIS;
    private static final String TABLE = "accounts";

    /** So many that each partition has some. */
    private static final int ITEMS = 16;

    private static final UsualConditions USUAL =
            new UsualConditions(
                    new NodeConditions(
                            Latency.micros(200, 2_000),
                            Latency.micros(20, 500),
                            Latency.micros(5, 300),
                            Latency.micros(300_000, 4_000_000),
                            64 << 20),
                    NetworkConditions.calm(Latency.micros(100, 1_000)),
                    Limits.DEFAULT,
                    false,
                    false,
                    AutoAdmin.StreamPeriods.DEFAULT.shardMillis());

    private final Simulation simulation = new Simulation(1, new Trace(0, _ -> {}));
    private final List<String> failures = new ArrayList<>();
    private final SimulatedCluster cluster =
            new SimulatedCluster(
                    simulation,
                    new SimulatedCluster.Setup(
                            3, 0, false, 1, Timing.DEFAULT, USUAL, PlantedBug.NONE),
                    new Observer());
    private int underWay;

    private final class Observer implements ClusterObserver {
        @Override
        public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {}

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

    @Test
    void lossesInOneDirectionEndNoLeadership() {
        createTable();
        SortedMap<GroupId, Ballot> leaders = leaders();
        for (SimulatedNode from : cluster.nodes()) {
            for (SimulatedNode to : cluster.nodes()) {
                if (from != to) {
                    SimulatedNetwork.Cut cut = cluster.network().cut().link(from.id(), to.id());
                    writeFor(LOST_NANOS, other(from, to));
                    assertThat(leaders())
                            .as("nothing arrives from %s at %s", from.name(), to.name())
                            .isEqualTo(leaders);
                    cut.mend();
                    simulation.runFor(SECOND);
                }
            }
        }
        assertThat(failures).isEmpty();
        assertThat(underWay).as("writes without an answer").isZero();
    }

    private void createTable() {
        cluster.nodes().forEach(SimulatedNode::start);
        simulation.runFor(SECOND);
        Workload workload =
                new Workload(cluster, new Checkers(simulation, new Guarantees(simulation, true)));
        workload.createTable(TABLE, false);
        while (!workload.tablesReady()) {
            assertThat(simulation.nowNanos()).isLessThan(20 * SECOND);
            simulation.runFor(100 * MILLIS);
        }
        simulation.runFor(3 * SECOND);
    }

    /** In which ballot each group is served. */
    private SortedMap<GroupId, Ballot> leaders() {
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

    /** The node that reaches both, and is reached by both. */
    private SimulatedNode other(SimulatedNode from, SimulatedNode to) {
        return cluster.nodes().stream()
                .filter(node -> node != from && node != to)
                .findFirst()
                .orElseThrow();
    }

    private void writeFor(long nanos, SimulatedNode router) {
        long end = simulation.nowNanos() + nanos;
        for (int i = 0; simulation.nowNanos() < end; i++) {
            write(router, i % ITEMS);
            simulation.runFor(WRITE_EVERY_NANOS);
        }
    }

    private void write(SimulatedNode router, int item) {
        ItemKey key = new ItemKey(TABLE, "item" + item, "");
        ApiRequest put =
                new PutItemRequest(
                        TABLE,
                        ItemForm.item(
                                key, ItemImage.of(OptionalLong.of(1), OptionalLong.empty()), 1, 0),
                        WriteCondition.NONE,
                        ExpressionAttributes.NONE,
                        new WriteReturns(
                                ReturnValue.NONE,
                                ReturnConsumedCapacity.NONE,
                                ReturnItemCollectionMetrics.NONE));
        underWay++;
        boolean sent =
                router.request(
                        new ClientCall() {
                            @Override
                            public void answered(ApiResponse response) {
                                underWay--;
                            }

                            @Override
                            public void failed(ApiError error) {
                                failures.add(key + " by way of " + router.name() + ": " + error);
                            }

                            @Override
                            public void lost() {
                                failures.add(key + ": the router of " + router.name() + " ended");
                            }
                        },
                        put);
        assertThat(sent).isTrue();
    }
}
