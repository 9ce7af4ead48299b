package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.recovery.Incident;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The recovery histories of the build, and the mistakes that they must show. */
@Execution(ExecutionMode.CONCURRENT)
class RecoveryHistoryTest {
    private static final int SEEDS_OF_EACH_INCIDENT = 3;

    /** The search for a planted bug ends at the first history that shows it. */
    private static final int SEARCHED_SEEDS_MAX = 10;

    private static Verdict run(long seed, RunOptions options) {
        return SimulationRun.verdictOf(seed, options, new Trace(0, _ -> {}));
    }

    /** Returns the histories that begin with an incident. Only the first goes on with others. */
    private static Stream<Verdict> historiesOf(Incident incident, PlantedBug bug) {
        RunOptions options = RunOptions.DEFAULT.withBug(bug).withIncident(incident);
        return LongStream.range(
                        0, bug == PlantedBug.NONE ? SEEDS_OF_EACH_INCIDENT : SEARCHED_SEEDS_MAX)
                .mapToObj(round -> run(round, round == 0 ? options : options.withStrikesMax(1)));
    }

    @ParameterizedTest
    @EnumSource(Incident.class)
    void everyClaimHolds(Incident incident) {
        historiesOf(incident, PlantedBug.NONE)
                .forEach(verdict ->
                        assertThat(verdict.violations())
                                .as("./stator-simulator --seed %d", verdict.seed())
                                .isEmpty());
    }

    @ParameterizedTest
    @CsvSource({
        "DELETE_DOUBTED_OBJECT, WRONG_ANSWERS, durability",
        "HIDE_LOST_BACKUPS, DAMAGE, claims",
        "HIDE_LOST_WINDOWS, DAMAGE, losses",
        "LOAD_SKIPS_ITEM, TRANSFER, contents"
    })
    void theSameHistoriesCatchAPlantedBug(PlantedBug bug, Incident incident, String rule) {
        assertThat(
                        historiesOf(incident, bug)
                                .flatMap(verdict -> verdict.violations().stream())
                                .filter(violation -> violation.checker().equals(rule))
                                .findFirst())
                .isPresent();
    }

    @Test
    void clocksThatJumpBeyondThePeriodOfATableExpireNothing() {
        assertThat(run(3_000_053, RunOptions.DEFAULT.withStrikesMax(1)).violations())
                .as("./stator-simulator --seed 3000053")
                .isEmpty();
    }

    @Test
    void aTableThatWasTooLargeGetsAWindowAgainThoughItsBackupIsDatedAhead() {
        assertThat(run(3_000_243, RunOptions.DEFAULT).violations())
                .as("./stator-simulator --seed 3000243")
                .isEmpty();
    }

    @Test
    void aTableThatWasDeletedWhileClocksWereAheadTakesNoMomentsFromItsEpoch() {
        assertThat(run(3_000_226, RunOptions.DEFAULT.withStrikesMax(2)).violations())
                .as("./stator-simulator --seed 3000226")
                .isEmpty();
    }

    @Test
    void aNewEpochSoonAfterACorrectionGivesNoMomentBeforeItsBeginning() {
        assertThat(run(3_000_283, RunOptions.DEFAULT.withStrikesMax(2)).violations())
                .as("./stator-simulator --seed 3000283")
                .isEmpty();
    }

    @Test
    void oneSeedIsOneHistory() {
        long seed = 1;
        RunOptions options = RunOptions.DEFAULT.withStrikesMax(1);
        assertThat(run(seed, options).digest()).isEqualTo(run(seed, options).digest());
    }

    @Test
    void clocksThatFallBehindAfterAPauseAndReturnLeaveNoMomentWithLaterWrites() {
        assertThat(run(3_000_135, RunOptions.DEFAULT).violations())
                .as("./stator-simulator --seed 3000135")
                .isEmpty();
    }
}
