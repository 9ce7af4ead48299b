package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.simulator.check.Property;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.feature.Feature;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.recovery.RecoveryIncident;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The recovery histories of the build, and the mistakes that they must show. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class RecoveryHistoryTest {
    private static final int SEEDS_OF_EACH_INCIDENT = 3;

    /** The search for a planted bug ends at the first history that shows it. */
    private static final int SEARCHED_SEEDS_MAX = 10;

    private static Verdict run(long seed, RunOptions options) {
        return SimulationRun.verdictOf(seed, options, new Trace(0, _ -> {}));
    }

    private static RunOptions beginningWith(RecoveryIncident incident) {
        return RunOptions.DEFAULT.withIncident(incident);
    }

    private static void passes(long seed, RunOptions options) {
        assertThat(run(seed, options).violations()).as(options.command(seed)).isEmpty();
    }

    /** Only the first history goes on with other incidents. */
    @ParameterizedTest
    @EnumSource(RecoveryIncident.class)
    void everyClaimHolds(RecoveryIncident incident) {
        long first =
                (long) List.of(RecoveryIncident.values()).indexOf(incident)
                        * SEEDS_OF_EACH_INCIDENT;
        passes(first, beginningWith(incident));
        for (int round = 1; round < SEEDS_OF_EACH_INCIDENT; round++) {
            passes(first + round, beginningWith(incident).withFaultsMax(1));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DELETE_DOUBTED_OBJECT, WRONG_ANSWERS, DURABILITY",
        "HIDE_LOST_BACKUPS, DAMAGE, CLAIMS",
        "HIDE_LOST_WINDOWS, DAMAGE, LOSSES",
        "LOAD_SKIPS_ITEM, TRANSFER, CONTENTS",
        "SKIP_PART_OF_JOB, TRANSFER, CONTENTS",
        "FORGET_OWED_RUN, TRANSFER, CONTENTS",
        "SKIP_PART_OF_MERGE, RETENTION, CONTENTS"
    })
    void theSameHistoriesCatchAPlantedBug(
            PlantedBug bug, RecoveryIncident incident, Property broken) {
        RunOptions options = beginningWith(incident).withBug(bug).withFaultsMax(1);
        assertThat(
                        LongStream.rangeClosed(1, SEARCHED_SEEDS_MAX)
                                .mapToObj(seed -> run(seed, options))
                                .flatMap(verdict -> verdict.violations().stream())
                                .anyMatch(violation -> violation.property() == broken))
                .isTrue();
    }

    @Test
    void clocksThatJumpBeyondThePeriodOfATableExpireNothing() {
        passes(14, beginningWith(RecoveryIncident.CLOCK_AHEAD).withFaultsMax(1));
    }

    @Test
    void aTableThatWasCreatedWhileClocksWereAheadKeepsThePointsInTimeOfEarlierEpochs() {
        passes(547, RunOptions.DEFAULT.with(Feature.RECOVERY));
    }

    @Test
    void aTableThatWasDeletedWhileClocksWereAheadTakesNoPointsInTimeFromItsEpoch() {
        passes(85, beginningWith(RecoveryIncident.CLOCK_AHEAD).withFaultsMax(2));
    }

    @Test
    void aTermWhoseClocksWereAheadGivesTheOriginalNoPointsInTimeOfItsCopy() {
        passes(11, beginningWith(RecoveryIncident.RUN_AHEAD).withFaultsMax(2));
    }

    @Test
    void oneSeedIsOneHistory() {
        RunOptions options = beginningWith(RecoveryIncident.DISASTER_BESIDE_COPY).withFaultsMax(1);
        assertThat(run(1, options).digest()).isEqualTo(run(1, options).digest());
    }
}
