package dev.stator.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.plant.PlantedBug;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member misses writes that no log in memory keeps. */
class BacklogCatchUpTest {
    /** Fewer bytes than the items have. */
    private static final int MISSED = 130;

    private static BusyPartition partition(long seed, PlantedBug bug) {
        return new BusyPartition(seed, bug, FeatureLevel.HIGHEST, true);
    }

    private static void assertCaughtUpFromFiles(BusyPartition partition) {
        assertThat(partition.violations.found()).isEmpty();
        assertThat(partition.times(RareEvent.BACKLOG_READ)).isPositive();
        assertThat(partition.times(RareEvent.SNAPSHOT_COMPLETE)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aFollowerGetsThemFromFiles(long seed) {
        BusyPartition partition = partition(seed, PlantedBug.NONE);

        partition.writeWithout(partition.receiver, MISSED);
        partition.bringBack(partition.receiver);

        assertCaughtUpFromFiles(partition);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void soDoesAFormerLeader(long seed) {
        BusyPartition partition = partition(seed, PlantedBug.NONE);
        SimulatedNode leader = partition.leader();

        partition.writeWithout(leader, MISSED);
        partition.bringBack(leader);

        assertCaughtUpFromFiles(partition);
    }

    @Test
    void theFilesServeAfterAChangeOfLeader() {
        BusyPartition partition = partition(1, PlantedBug.NONE);
        partition.writeWithout(partition.receiver, MISSED);
        SimulatedNode leader = partition.leader();
        leader.crash(SimulatedNode.Crash.POWER);

        partition.receiver.start();
        partition.awaitLeader();

        assertCaughtUpFromFiles(partition);
    }

    @Test
    void aMemberThatLacksMoreThanTheItemsAreGetsASnapshot() {
        BusyPartition partition = partition(1, PlantedBug.NONE);

        partition.writeWithout(partition.receiver, 2 * BusyPartition.ITEMS);
        partition.bringBack(partition.receiver);

        assertThat(partition.violations.found()).isEmpty();
        assertThat(partition.times(RareEvent.SNAPSHOT_COMPLETE)).isPositive();
    }

    @Test
    void anEntryThatIsKeptWithoutItsContentIsCaught() {
        BusyPartition partition = partition(1, PlantedBug.KEEP_ENTRY_WITHOUT_CONTENT);

        partition.writeWithout(partition.receiver, MISSED);
        partition.bringBack(partition.receiver);

        assertThat(partition.violations.found()).isNotEmpty();
    }
}
