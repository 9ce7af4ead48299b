package dev.stator.simulator.slow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.nodes.Slowness;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.plant.PlantedBug;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowNodeHistoryTest {
    @ParameterizedTest
    @CsvSource({
        "ONE_NODE, DISK, false",
        "ONE_NODE, DISK, true",
        "ONE_NODE, PROCESSOR, false",
        "ONE_NODE, PROCESSOR, true",
        "ONE_NODE, NETWORK, false",
        "ONE_NODE, NETWORK, true",
        "ALL_NODES, DISK, true",
        "ALL_NODES, PROCESSOR, true",
        "ALL_NODES, NETWORK, true",
        "DISTANT_ZONE, NETWORK, true"
    })
    void onlyOneSlowNodeLosesItsWork(
            Slowdown.Extent extent, Slowness.Cause cause, boolean hasSpare) {
        Simulation simulation = new Simulation(1, new Trace(0, _ -> {}));

        assertThat(
                        new SlowNodeHistory(
                                        simulation,
                                        new Slowdown(extent, cause, hasSpare),
                                        PlantedBug.NONE)
                                .run())
                .isEmpty();
    }
}
