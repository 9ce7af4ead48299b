package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

/**
 * Gray failures (ATC'22, section 6.2): all messages from one member to another are lost, and
 * everything else arrives. Whoever leads still hears a quorum, and is heard by it.
 */
class GrayFailureTest extends CalmCluster {
    private static final long LOST_NANOS = 60 * SECOND;
    private static final long WRITE_EVERY_NANOS = 250 * MILLIS;

    /** So many that each partition has some. */
    private static final int ITEMS = 16;

    GrayFailureTest() {
        super(3);
    }

    @Test
    void lossesInOneDirectionEndNoLeadership() {
        createTable(4);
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
}
