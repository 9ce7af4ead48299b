package dev.stator.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.Timing;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.fault.GrayFailure;
import dev.stator.simulator.fault.GrayFailure.Flap;
import dev.stator.simulator.fault.GrayFailure.Shape;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.Workload;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Each mistake is caught in a history that passes without it. */
class GrayFailureCheckerTest {
    private static final long SEED = 1;
    private static final long SECOND = 1_000_000_000L;

    private static List<Violation> run(PlantedBug bug, Shape shape, Optional<Flap> flap) {
        Simulation simulation = new Simulation(SEED, new Trace(0, _ -> {}));
        Checkers checkers = new Checkers(simulation, new Guarantees(simulation, true));
        var setup =
                new SimulatedCluster.Setup(
                        3, 0, false, 1, Timing.DEFAULT, UsualConditions.DEFAULT, bug);
        SimulatedCluster cluster = new SimulatedCluster(simulation, setup, checkers);
        cluster.nodes().forEach(SimulatedNode::start);
        simulation.runFor(SECOND);
        Workload workload = new Workload(cluster, checkers);
        workload.createWideTable("accounts", 6);
        simulation.runUntil(workload::tablesReady, 10 * SECOND);
        checkers.checkDuring(new GrayFailure("a", "b", shape, flap, 8 * SECOND), cluster);
        return checkers.violations().found();
    }

    private static void assertCaught(
            PlantedBug bug, Shape shape, Optional<Flap> flap, String promise) {
        assertThat(run(PlantedBug.NONE, shape, flap)).isEmpty();
        assertThat(run(bug, shape, flap)).first().asString().contains(promise);
    }

    @Test
    void aLeaderThatReceivesNothingAndStaysIsCaught() {
        assertCaught(
                PlantedBug.GRANT_TO_DEAF_LEADER,
                Shape.NO_INBOUND,
                Optional.empty(),
                "every partition is to be served");
    }

    @Test
    void anElectionBesideAHealthyLeaderIsCaught() {
        assertCaught(
                PlantedBug.DENY_HEARD_LEADER,
                Shape.CUT_FROM_ONE,
                Optional.of(new Flap(2_000, 1_000)),
                "a leader with a quorum is to stay");
    }
}
