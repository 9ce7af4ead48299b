package dev.stator.simulator;

import static dev.stator.simulator.feature.Feature.ARCHIVE;
import static dev.stator.simulator.feature.Feature.EXPIRY;
import static dev.stator.simulator.feature.Feature.MEMBERS;
import static dev.stator.simulator.feature.Feature.POLICIES;
import static dev.stator.simulator.feature.Feature.REGIONS;
import static dev.stator.simulator.feature.Feature.ROLLBACK;
import static dev.stator.simulator.feature.Feature.SCRUB;
import static dev.stator.simulator.feature.Feature.SPLITS;
import static dev.stator.simulator.feature.Feature.THROTTLING;
import static dev.stator.simulator.feature.Feature.TRANSACTIONS;
import static dev.stator.simulator.feature.Feature.TRIGGERS;
import static dev.stator.simulator.feature.Feature.VECTORS;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.stator.simulator.engine.EventCounts;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.feature.Feature;
import dev.stator.simulator.feature.FeaturePairs;
import dev.stator.simulator.global.GlobalHistory;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The histories of the build: a fixed set of seeds with everything that can go wrong, and seeds
 * that guard against a bug. A failure names the command that replays it; {@link PlantedBugTest} has
 * the mistakes that must be caught.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SimulationTest {
    private static final int SEEDS = 20;

    /** The digests of the default seeds that have run. */
    private static final Set<String> DIGESTS = ConcurrentHashMap.newKeySet();

    private static final RunOptions SHORT = RunOptions.DEFAULT.withFaultSeconds(8).withOnly();
    private static final RunOptions MIXED = RunOptions.DEFAULT.withClients(3);

    /** Archives and regions take long to come to rest, so their seeds are of small clusters. */
    private static final List<Set<Feature>> MIXTURES =
            List.of(
                    EnumSet.of(ARCHIVE, REGIONS, TRIGGERS, POLICIES),
                    EnumSet.of(POLICIES, SPLITS, MEMBERS, ROLLBACK),
                    EnumSet.of(REGIONS, SPLITS, SCRUB, ROLLBACK),
                    EnumSet.of(POLICIES, SCRUB, THROTTLING, VECTORS),
                    EnumSet.of(TRIGGERS, SCRUB, MEMBERS, VECTORS, TRANSACTIONS),
                    EnumSet.of(TRIGGERS, SPLITS, THROTTLING, ROLLBACK, EXPIRY),
                    EnumSet.of(REGIONS, MEMBERS, THROTTLING, VECTORS),
                    EnumSet.of(ARCHIVE, SPLITS, VECTORS, ROLLBACK),
                    EnumSet.of(ARCHIVE, SCRUB, MEMBERS, THROTTLING));

    /** Runs a history that must have no violation. */
    private static Verdict pass(long seed, RunOptions options) {
        Verdict verdict = new SimulationRun(seed, options, new Trace(0, _ -> {})).run();
        assertThat(verdict.violations())
                .as(options.without(Feature.RECOVERY).command(seed))
                .isEmpty();
        return verdict;
    }

    /** The first seeds have one mixture each, and the others draw their features. */
    static Stream<Arguments> defaultSeeds() {
        return IntStream.rangeClosed(1, SEEDS).mapToObj(seed -> arguments(seed, optionsOf(seed)));
    }

    private static RunOptions optionsOf(int seed) {
        return seed > MIXTURES.size()
                ? MIXED.without(Feature.GRAY_FAILURE, Feature.SLOW_NODES, REGIONS, Feature.RESTORES)
                : MIXED.withFaultSeconds(12)
                        .withOnly(MIXTURES.get(seed - 1).toArray(Feature[]::new));
    }

    @Test
    void everyPairOfFeaturesIsInAMixture() {
        FeaturePairs pairs = new FeaturePairs();
        for (Set<Feature> mixture : MIXTURES) {
            pairs.add(mixture.stream().filter(FeaturePairs.COUNTED::contains).collect(toSet()));
        }
        assertThat(pairs.missing()).isEmpty();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("defaultSeeds")
    void nothingIsViolatedWhateverGoesWrong(long seed, RunOptions options) {
        Verdict verdict = pass(seed, options);

        assertThat(DIGESTS.add(verdict.digest())).as("each seed has a history of its own").isTrue();
    }

    /** Each history fails with the bug that it names. */
    static Stream<Arguments> guards() {
        RunOptions few = SHORT.withClients(3);
        return Stream.of(
                arguments(
                        "a start refuses records whose checkpoint went with a WAL segment",
                        3,
                        few.withFaults(List.of(Fault.CRASH))),
                arguments(
                        "a replica answers eventual reads before it has caught up",
                        9,
                        few.withFaultSeconds(40).withFaults(List.of(Fault.PARTITION))),
                arguments(
                        "MemDS is told of one table as if it were all",
                        1817,
                        SHORT.withClients(6)
                                .withFaultSeconds(12)
                                .withFaults(List.of(Fault.HUNT, Fault.STORM))),
                arguments(
                        "a log replica gets no items while its leader's clock is negative",
                        6,
                        few.with(MEMBERS).withFaults(List.of(Fault.CRASH, Fault.DAMAGE))),
                arguments(
                        "a candidate that needs a snapshot keeps the others from leading",
                        6,
                        few.withFaults(List.of(Fault.CRASH, Fault.PARTITION, Fault.HUNT))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("guards")
    void historiesThatShowABugPassWithoutIt(String bug, long seed, RunOptions options) {
        var _ = pass(seed, options);
    }

    @Test
    void theScrubRaisesNoFalseAlarmAndRepairsAWrongRow() {
        Verdict verdict = pass(1, RunOptions.DEFAULT.withFaultSeconds(3).withOnly(SCRUB));
        assertThat(verdict.statistics().events().times(RareEvent.SCRUB_HEALED)).isPositive();
    }

    @Test
    void nothingIsViolatedWhileTablesAndPartitionsThrottle() {
        Verdict verdict =
                pass(1, RunOptions.DEFAULT.withFaultSeconds(6).withOnly(THROTTLING, TRANSACTIONS));
        assertThat(verdict.statistics().events().missing())
                .doesNotContain(
                        RareEvent.REQUEST_THROTTLED,
                        RareEvent.PARTITION_THROTTLED,
                        RareEvent.TRANSACTION_OVER_CAP);
    }

    @Test
    void vectorSearchesAreExactWhileTheirIndexesSplit() {
        Verdict verdict = pass(1, SHORT.withFaultSeconds(4).withClients(1).with(VECTORS, SPLITS));
        assertThat(verdict.statistics().events().missing())
                .doesNotContain(RareEvent.CACHED_VECTORS_SEARCHED, RareEvent.INDEX_SPLIT);
    }

    /** The search begins at a seed that shows this, and goes on where histories have changed. */
    @Test
    void twoDamagedReplicasBesideALostDiskAreRepaired() {
        RunOptions damage = SHORT.withFaults(List.of(Fault.DAMAGE));
        Optional<EventCounts> found =
                LongStream.rangeClosed(22, 82)
                        .mapToObj(seed -> pass(seed, damage))
                        .map(verdict -> verdict.statistics().events())
                        .filter(events -> events.times(RareEvent.TWO_DAMAGED_BESIDE_LOST_DISK) > 0)
                        .filter(events -> events.times(RareEvent.RANGE_REPAIRED) > 0)
                        .findFirst();
        assertThat(found).isPresent();
    }

    @ParameterizedTest
    @FieldSource("dev.stator.simulator.cluster.NodeVersions#RELEASED")
    void aClusterIsUpgradedFromEachReleaseAfterARollback(int level) {
        Verdict verdict =
                pass(
                        level,
                        SHORT.withClients(2)
                                .with(ROLLBACK, Feature.STREAMS)
                                .withUpgradeFrom(OptionalInt.of(level)));
        assertThat(verdict.statistics().events().times(RareEvent.NODE_ROLLED_BACK)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void twoZonesServeDuringAGrayFailure(long seed) {
        var _ = pass(seed, SHORT.withFaultSeconds(0).withClients(3).with(Feature.GRAY_FAILURE));
    }

    @Test
    void nothingIsViolatedWhileNodesFindEachOtherSlow() {
        var _ =
                pass(
                        1,
                        SHORT.withClients(2)
                                .with(Feature.SLOW_NODES, MEMBERS)
                                .withFaults(List.of(Fault.SLOW, Fault.CRASH)));
    }

    @Test
    @Tag("soak")
    void allFeaturesRunInOneHistory() {
        Feature[] all = EnumSet.complementOf(EnumSet.of(Feature.RECOVERY)).toArray(Feature[]::new);
        Verdict verdict =
                pass(
                        1,
                        MIXED.withClients(2)
                                .withOnly(all)
                                .withIncident(GlobalHistory.RegionIncident.AWAY));
        assertThat(verdict.statistics().activeFeatures()).hasSizeGreaterThan(5);
        assertThat(verdict.statistics().events().missing())
                .doesNotContain(RareEvent.GLOBAL_TABLE_TRIGGERED, RareEvent.GLOBAL_TABLE_RESTORED);
    }

    @Test
    void oneSeedIsOneHistory() {
        assertThat(history(8)).isEqualTo(history(8));
    }

    /** All that a seed prints. */
    private static List<String> history(long seed) {
        List<String> lines = new ArrayList<>();
        Verdict verdict =
                new SimulationRun(
                                seed,
                                SHORT.withFaultSeconds(3)
                                        .withClients(1)
                                        .withIncident(GlobalHistory.RegionIncident.DELETED),
                                new Trace(10_000, lines::add))
                        .run();
        lines.addAll(verdict.summary());
        lines.add(verdict.digest());
        return lines;
    }

    @Test
    void withoutFaultsNoRequestFails() {
        Verdict verdict = pass(1, SHORT.withFaults(List.of()));

        assertThat(verdict.summary())
                .anyMatch(line -> line.startsWith("requests") && !line.contains("unknown"));
    }

    @Test
    void faultsThatAreLeftOutLeaveTheEarlierOnesAsTheyWere() {
        RunOptions few =
                RunOptions.DEFAULT.withOnly().withFaults(List.of(Fault.CRASH)).withFaultsMax(2);
        Verdict verdict = pass(3, few);
        assertThat(verdict.statistics().faultCount()).isEqualTo(2);
    }
}
