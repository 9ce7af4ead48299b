package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.simulator.cluster.Versions;
import dev.stator.simulator.engine.EventCounts;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.feature.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The histories of the build: a fixed set of seeds with everything that can go wrong, and seeds
 * that once found a bug. Any of them is replayed by {@code ./stator-simulator --seed N}; {@link
 * PlantedBugTest} has the mistakes that must be caught.
 */
@Execution(ExecutionMode.CONCURRENT)
class SimulationTest {
    private static final int SEEDS = 20;

    /** The digests of the default seeds that have run. */
    private static final Set<String> DIGESTS = ConcurrentHashMap.newKeySet();

    private static final RunOptions SHORT = RunOptions.DEFAULT.withFaultSeconds(8);

    private static Verdict run(long seed, RunOptions options) {
        return new SimulationRun(seed, options, new Trace(0, line -> {})).run();
    }

    private static void passes(Verdict verdict) {
        assertThat(verdict.violations())
                .as("./stator-simulator --seed %d", verdict.seed())
                .isEmpty();
    }

    static LongStream defaultSeeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("defaultSeeds")
    void nothingIsViolatedWhateverGoesWrong(long seed) {
        Verdict verdict = run(seed, RunOptions.DEFAULT);

        passes(verdict);
        assertThat(DIGESTS.add(verdict.digest())).as("each seed has a history of its own").isTrue();
    }

    /**
     * What they found, when other faults came with them than now: 12 a log that was cut could not
     * be recovered, and later that a replica which came back answered eventual reads before it had
     * caught up; 17 entries that were proposed and never written; 22 MemDS was told of one table as
     * if it were all; 23 a log replica never got its items where the clock of the leader showed
     * less than zero; 27 LSNs that a leader gave away twice; 114 a member in need of a snapshot
     * kept the others from leading; 100030 snapshots that nobody needed any more kept others from
     * being sent, five seconds each.
     */
    @ParameterizedTest
    @ValueSource(longs = {23, 114, 100030})
    void seedsThatFoundABugPass(long seed) {
        assertThat(seed).as("run by the other test").isGreaterThan(SEEDS);
        passes(run(seed, RunOptions.DEFAULT));
    }

    @Test
    void theScrubRaisesNoFalseAlarmAndHealsAWrongRow() {
        Verdict verdict = run(1, RunOptions.DEFAULT.withFaultSeconds(3).withOnly(Feature.SCRUB));
        passes(verdict);
        assertThat(verdict.extent().events().times(RareEvent.SCRUB_HEALED)).isPositive();
    }

    @Test
    void nothingIsViolatedWhileTablesAndPartitionsThrottle() {
        Verdict verdict =
                run(
                        1,
                        RunOptions.DEFAULT
                                .withFaultSeconds(6)
                                .withOnly(Feature.THROTTLING, Feature.TRANSACTIONS));
        passes(verdict);
        assertThat(verdict.extent().events().holes())
                .doesNotContain(
                        RareEvent.REQUEST_THROTTLED,
                        RareEvent.PARTITION_THROTTLED,
                        RareEvent.TRANSACTION_OVER_CAP);
    }

    @Test
    void vectorSearchesAreExactWhileTheirIndexesSplit() {
        Verdict verdict = run(557, RunOptions.DEFAULT.withFaultSeconds(4).withClients(1));
        passes(verdict);
        assertThat(verdict.extent().events().holes())
                .doesNotContain(RareEvent.CACHED_VECTORS_SEARCHED, RareEvent.INDEX_SPLIT);
    }

    /** The search begins at a seed that shows this, and goes on where histories have changed. */
    @Test
    void twoDamagedReplicasBesideALostDiskAreRepaired() {
        RunOptions damage = SHORT.withFaults(List.of(Fault.DAMAGE));
        Optional<EventCounts> found =
                LongStream.rangeClosed(8, 68)
                        .mapToObj(seed -> run(seed, damage))
                        .peek(SimulationTest::passes)
                        .map(verdict -> verdict.extent().events())
                        .filter(events -> events.times(RareEvent.TWO_DAMAGED_BESIDE_LOST_DISK) > 0)
                        .filter(events -> events.times(RareEvent.RANGE_REPAIRED) > 0)
                        .findFirst();
        assertThat(found).isPresent();
    }

    @Test
    void theSeedsOfTheBuildUpgradeFromEveryRelease() {
        assertThat(
                        defaultSeeds()
                                .mapToObj(seed ->
                                        new SimulationRun(
                                                        seed,
                                                        RunOptions.DEFAULT,
                                                        new Trace(0, _ -> {}))
                                                .firstLevel()))
                .containsAll(Versions.RELEASED);
    }

    @Test
    void oneSeedIsOneHistory() {
        assertThat(history(4)).isEqualTo(history(4));
    }

    /** All that a seed prints. */
    private static List<String> history(long seed) {
        List<String> lines = new ArrayList<>();
        Verdict verdict = new SimulationRun(seed, SHORT, new Trace(10_000, lines::add)).run();
        lines.addAll(verdict.summary());
        lines.add(verdict.digest());
        return lines;
    }

    @Test
    void withoutFaultsNoRequestFails() {
        Verdict verdict = run(1, SHORT.withFaults(List.of()));
        assertThat(verdict.violations()).isEmpty();
        assertThat(verdict.summary())
                .anyMatch(line -> line.startsWith("requests") && !line.contains("unknown"));
    }

    /** The seed found that a short snapshot slowed writers for as long as a clock was negative. */
    @Test
    void faultsThatAreLeftOutLeaveTheEarlierOnesAsTheyWere() {
        RunOptions few = RunOptions.DEFAULT.withFaults(List.of(Fault.CRASH)).withStrikesMax(2);
        Verdict verdict = run(3, few);
        passes(verdict);
        assertThat(verdict.extent().strikes()).isEqualTo(2);
    }
}
