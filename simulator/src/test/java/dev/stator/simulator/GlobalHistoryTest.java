package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.simulator.check.Violation;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.plant.PlantedBug;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Short histories of several regions; {@code bin/soak} runs those of full length. */
@Execution(ExecutionMode.CONCURRENT)
class GlobalHistoryTest {
    private static final RunOptions SHORT = RunOptions.DEFAULT.withFaultSeconds(4);

    private static Verdict run(long offset, RunOptions options) {
        return SimulationRun.verdictOf(offset, options, new Trace(0, _ -> {}));
    }

    @ParameterizedTest
    @CsvSource({
        "6, REGION_FENCED",
        "7, TOMBSTONE_PURGED",
        "8, DELETIONS_CROSSED",
        "10, RESTORE_TOLD",
        "11, DUPLICATE_REFUSED",
        "14, WRITES_RECONCILED"
    })
    void regionsConvergeAfterAnIncident(long offset, RareEvent event) {
        Verdict verdict = run(offset, SHORT);

        assertThat(verdict.violations())
                .as("./stator-simulator --seed %d --seconds 4", verdict.seed())
                .isEmpty();
        assertThat(verdict.extent().events().holes())
                .doesNotContain(event, RareEvent.TOMBSTONE_PURGED, RareEvent.DIFFERENCE_HEALED);
    }

    /** The incidents and the link's late calls show these without any other fault. */
    @ParameterizedTest
    @CsvSource({
        "SILENCE_AS_REMOVAL, 1",
        "DROP_UNCHANGED_WRITES, 0",
        "EXPIRE_WITH_NEW_VERSION, 0",
        "PURGE_EARLY, 0",
        "PASS_THE_FENCE, 0",
        "HIDE_TRIMMED_RECORDS, 1",
        "OVERSTATE_ARRIVALS, 9",
        "ADMIT_ANY_TERM, 11"
    })
    void aPlantedBugIsCaught(PlantedBug bug, long offset) {
        assertThat(run(offset, SHORT.withFaults(List.of()).withBug(bug)).violations())
                .map(Violation::checker)
                .containsAnyOf("versions", "arrivals", "findings", "membership");
    }

    /** The planted bug ends the history soon after the regions have begun to replicate. */
    @Test
    void oneSeedIsOneHistory() {
        RunOptions options = SHORT.withBug(PlantedBug.DROP_UNCHANGED_WRITES);

        assertThat(run(0, options).digest()).isEqualTo(run(0, options).digest());
    }
}
