package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Latency;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A planned change of leader leaves a group without one for a moment only, and fails no write. */
class LeadershipTransferTest {
    private static final long MILLIS = FaultFreeCluster.MILLIS;
    private static final long SECOND = FaultFreeCluster.SECOND;

    /** Half of the aim, and less than a member waits for the one whose turn comes before. */
    private static final long GAP_NANOS_MAX = 50 * MILLIS;

    private static final long WRITE_NANOS_MAX = 100 * MILLIS;

    private static final class Busy extends FaultFreeCluster {
        private static final int ITEMS = 100;

        /** For how long groups were served by nobody, each time that it has ended. */
        final List<Long> gapsNanos = new ArrayList<>();

        private final Map<NodeId, List<GroupId>> servedBy = new TreeMap<>();
        private final Map<GroupId, Long> servedAtNanos = new TreeMap<>();

        private int written;

        Busy(int nodes, int partitions) {
            super(nodes);
            createTable(partitions);
            writeFor(SECOND, 10 * MILLIS);
            gapsNanos.clear();
            slowestNanos = 0;
        }

        @Override
        void afterStorageEvent(SimulatedNode node) {
            List<GroupId> served =
                    node.replicas().stream()
                            .filter(ReplicaStatus::serves)
                            .map(ReplicaStatus::group)
                            .toList();
            for (GroupId before : servedBy.getOrDefault(node.id(), List.of())) {
                servedAtNanos.put(before, simulation.nowNanos());
            }
            for (GroupId group : served) {
                Long lastNanos = servedAtNanos.put(group, simulation.nowNanos());
                if (lastNanos != null && lastNanos < simulation.nowNanos()) {
                    gapsNanos.add(simulation.nowNanos() - lastNanos);
                }
            }
            servedBy.put(node.id(), served);
        }

        SimulatedNode node(int index) {
            return cluster.nodes().get(index);
        }

        /** By way of the third node, which stays. */
        void writeFor(long nanos, long everyNanos) {
            for (long left = nanos; left > 0; left -= everyNanos) {
                write(node(2), written++ % ITEMS);
                simulation.runFor(everyNanos);
            }
        }

        long led(int index) {
            return node(index).replicas().stream().filter(ReplicaStatus::leads).count();
        }

        void expectShortGaps(long count) {
            simulation.runFor(WRITE_NANOS_MAX);
            assertThat(failures).isEmpty();
            assertThat(inFlight).isZero();
            assertThat(gapsNanos)
                    .hasSizeGreaterThanOrEqualTo((int) count)
                    .isNotEmpty()
                    .allMatch(gap -> gap < GAP_NANOS_MAX);
            assertThat(slowestNanos).isLessThan(WRITE_NANOS_MAX);
            gapsNanos.clear();
        }
    }

    @Test
    void aNodeStopsAndGetsItsLeadershipsBack() {
        Busy busy = new Busy(3, 12);
        busy.writeFor(10 * SECOND, 200 * MILLIS); // Long enough for any return to be allowed.
        long led = busy.led(1);

        busy.node(1).stop(() -> {});
        busy.writeFor(SECOND / 2, MILLIS);
        assertThat(busy.node(1).isUp()).isFalse();
        busy.expectShortGaps(led);

        busy.node(1).start();
        busy.writeFor(15 * SECOND, 20 * MILLIS);
        assertThat(busy.led(1)).isEqualTo(led);
        busy.expectShortGaps(led);
    }

    @Test
    void moreGroupsThanAreTransferredAtATimeHaveShortGapsEach() {
        Busy busy = new Busy(3, 54);
        long led = busy.led(0);
        busy.node(0).stop(() -> {});
        busy.writeFor(SECOND / 2, 2 * MILLIS);
        assertThat(busy.node(0).isUp()).isFalse();
        busy.expectShortGaps(led);
    }

    @Test
    void aNodeIsDrained() {
        Busy busy = new Busy(4, 8);
        long led = busy.led(0);
        busy.node(2)
                .administer(new ForwardedWrite(new DrainNode(busy.node(0).name(), true)), _ -> {});
        busy.writeFor(10 * SECOND, 10 * MILLIS);
        assertThat(busy.node(0).replicas()).isEmpty();
        busy.expectShortGaps(led);
    }

    @Test
    void aNodeWhoseStoreIsStuckPassesOnWhatIsHandedBackToIt() {
        Busy busy = new Busy(3, 6);
        busy.node(1)
                .setConditions(
                        FaultFreeCluster.USUAL
                                .machines()
                                .withApply(Latency.micros(100_000_000, 100_000_001)));
        busy.writeFor(8 * SECOND, 200 * MILLIS);
        assertThat(busy.led(1)).isZero();
        busy.gapsNanos.clear();
        busy.slowestNanos = 0;

        busy.writeFor(12 * SECOND, 50 * MILLIS);
        assertThat(busy.led(1)).isZero();
        busy.expectShortGaps(1);
    }
}
