package dev.stator.simulator.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.simulator.capacity.CapacityTrial.Measurement;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Short runs; {@code stator-simulator capacity} makes the long ones. */
@Tag("slow")
class CapacityTest {
    private static final long SEED = 1;

    @Test
    void aTableGetsItsProvisionWhileItsGacVanishesAndReturns() {
        CapacityTrial trial = new CapacityTrial(SEED, 4, 20);
        trial.steady();
        trial.loseOneGac();

        assertThat(trial.measurements()).hasSize(3).allMatch(Measurement::holds);
    }

    @Test
    void oneOfFourPartitionsGetsTheWholeProvision() {
        LoadedTable table = new LoadedTable(SEED, 3, ThrottlingSetting.DEFAULT);
        table.create(Optional.of(new ProvisionedThroughput(12_000, 100)));
        table.writeItemsOf(2);
        table.heatFirstPartition(1);
        table.offer(300, 8);

        assertThat(table.table().partitions()).hasSize(4);
        assertThat(Arrays.stream(table.outcomes().series(3, 8, it -> it.served)).sum())
                .isBetween(450.0, 550.0);
    }

    /** Twenty writes a second are far from the rate of requests at which a partition is hot. */
    @Test
    void aThrottledPartitionIsSplitForTheUnitsThatItIsOffered() {
        ThrottlingSetting capped =
                ThrottlingSetting.DEFAULT.withPartitionCaps(new ProvisionedThroughput(3_000, 30));
        LoadedTable table = new LoadedTable(SEED, 3, capped);
        table.create(Optional.empty());
        int partitions = table.table().partitions().size();
        table.cluster().splitUpTo(2 * partitions);
        table.writeItemsOf(2);
        table.heatFirstPartition(1);
        table.offer(42, 50);

        assertThat(Arrays.stream(table.outcomes().series(10, 20, it -> it.served)).sum())
                .isBetween(280.0, 320.0);
        assertThat(Arrays.stream(table.outcomes().series(10, 20, it -> it.throttled)).sum())
                .isGreaterThan(50);
        assertThat(table.table().partitions()).hasSizeGreaterThan(partitions);
        // Keys are random, so a half still passes its cap now and then.
        assertThat(
                        Arrays.stream(table.outcomes().series(32, 50, it -> it.throttled))
                                .average()
                                .orElseThrow())
                .isLessThan(1.25);
    }

    private static LoadedTable onePartitionOfTenUnits() {
        LoadedTable table =
                new LoadedTable(
                        SEED,
                        3,
                        ThrottlingSetting.DEFAULT.withPartitionCaps(
                                new ProvisionedThroughput(3_000, 10)));
        table.create(Optional.of(new ProvisionedThroughput(1, 1_000)));
        table.cluster().splitUpTo(100);
        return table;
    }

    @ParameterizedTest
    @CsvSource({"1,45", "3,85"})
    void theNeighboursOfHotKeysAreSoonNotThrottled(int keys, int seconds) {
        LoadedTable table = onePartitionOfTenUnits();
        double units = 20.0 * keys + 3;
        table.heat(List.of("a", "b", "c").subList(0, keys), 1 - 3 / units);
        table.offer(units, seconds + 30);

        assertThat(Arrays.stream(table.outcomes().series(0, 20, it -> it.throttledOfOthers)).sum())
                .isGreaterThan(10);
        assertThat(table.outcomes().series(seconds, table.now(), it -> it.throttledOfOthers))
                .containsOnly(0);
        assertThat(table.outcomes().series(0, table.now(), it -> it.failed)).containsOnly(0);
        assertThat(table.table().partitions()).hasSizeLessThanOrEqualTo(2 * keys + 1);
    }

    @Test
    void aHotKeyThatMovesOnGetsNoPartition() {
        LoadedTable table = onePartitionOfTenUnits();
        for (int key = 0; key < 6; key++) {
            table.heat(List.of("hot" + key), 0.9);
            table.offer(22, 10);
        }

        assertThat(table.table().partitions())
                .allMatch(it -> it.range().from().isBetweenCollections());
    }

    @Test
    void anOnDemandCapacityRisesToTwiceThePeak() {
        LoadedTable table = new LoadedTable(SEED, 3, ThrottlingSetting.DEFAULT);
        table.create(Optional.empty());
        table.writeItemsOf(20);
        table.offer(2_800, 6);

        assertThat(table.table().settings().billing().throughput().warm().writeUnits())
                .isBetween(4_800L, 6_800L);
    }
}
