package dev.stator.bootstrap.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.OtherFormatException;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class NodeIdentityTest {
    private static final UUID FIRST = new UUID(1, 2);
    private static final UUID SECOND = new UUID(3, 4);

    private final SimulatedDisk simulated = new SimulatedDisk();

    @Test
    void anEmptyDirectoryIsANewNodeOnceAndForAll() throws IOException {
        try (Disk disk = simulated.open()) {
            NodeIdentity minted = NodeIdentity.openOrCreate(disk, FIRST);
            assertThat(minted).isEqualTo(new NodeIdentity(FIRST, false));
        }
        simulated.crashLosingUnsynced();
        try (Disk disk = simulated.open()) {
            NodeIdentity again = NodeIdentity.openOrCreate(disk, SECOND);
            assertThat(again).isEqualTo(new NodeIdentity(FIRST, false));
            again.markInitialized(disk);
        }
        simulated.crashLosingUnsynced();
        try (Disk disk = simulated.open()) {
            assertThat(NodeIdentity.openOrCreate(disk, SECOND))
                    .isEqualTo(new NodeIdentity(FIRST, true));
        }
    }

    @Test
    void everyLevelOfThisVersionIsReadAgainAndNoHigherOne() throws IOException {
        Disk disk = simulated.open();
        NodeIdentity minted = NodeIdentity.openOrCreate(disk, FIRST);
        for (int level = FeatureLevel.FIRST; level <= FeatureLevel.HIGHEST; level++) {
            minted.raise(disk, level);
            assertThat(NodeIdentity.openOrCreate(disk, SECOND).level()).isEqualTo(level);
        }
        minted.raise(disk, FeatureLevel.HIGHEST + 1);
        assertThatThrownBy(() -> NodeIdentity.openOrCreate(disk, SECOND))
                .isInstanceOf(OtherFormatException.class);
    }

    @Test
    void filesWithoutAnIdentityAreRefused() throws IOException {
        Disk disk = simulated.open();
        disk.subdirectory("wal");
        assertThatThrownBy(() -> NodeIdentity.openOrCreate(disk, FIRST))
                .isInstanceOf(MissingIdentityException.class)
                .hasMessageContaining("[wal]")
                .hasMessageContaining("no node identity");
    }

    @Test
    void aDamagedIdentityIsRefused() throws IOException {
        Disk disk = simulated.open();
        NodeIdentity.openOrCreate(disk, FIRST);
        simulated.flipBit("identity", 200);
        assertThatThrownBy(() -> NodeIdentity.openOrCreate(disk, SECOND))
                .isInstanceOf(DamagedFileException.class);
    }

    @Test
    void aPowerFailureWhileMintingLeavesAUsableDirectory() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            SimulatedDisk some = new SimulatedDisk();
            Disk disk = some.open();
            some.arm(seed % 2 == 0 ? SimulatedDisk.Fault.SYNC : SimulatedDisk.Fault.DIRECTORY_SYNC);
            assertThatThrownBy(() -> NodeIdentity.openOrCreate(disk, FIRST))
                    .isInstanceOf(IOException.class);
            some.crash(new SplittableRandom(seed));
            assertThat(NodeIdentity.openOrCreate(some.open(), SECOND).id())
                    .as("seed %d", seed)
                    .isIn(FIRST, SECOND);
        }
    }

    @Test
    void theLevelAndTheInitializedFlagKeepEachOther() throws IOException {
        Disk disk = simulated.open();

        NodeIdentity marked =
                NodeIdentity.openOrCreate(disk, FIRST).raise(disk, 2).markInitialized(disk);
        assertThat(NodeIdentity.openOrCreate(disk, SECOND))
                .isEqualTo(new NodeIdentity(FIRST, true, 2));

        marked.raise(disk, 3);
        assertThat(NodeIdentity.openOrCreate(disk, SECOND))
                .isEqualTo(new NodeIdentity(FIRST, true, 3));
    }

    @Test
    void aReplacementHasTheIdentityOfTheLostDiskOnlyWithAllElse() throws IOException {
        IncarnationHistory lastRun = new IncarnationHistory(7, List.of(70L));
        for (int syncs = 0; syncs < 3; syncs++) {
            SimulatedDisk some = new SimulatedDisk();
            some.armAfter(SimulatedDisk.Fault.SYNC, syncs);
            assertThatThrownBy(() -> Replacement.prepare(some.open(), FIRST, lastRun, 50))
                    .isInstanceOf(IOException.class);
            some.killProcess();
            Disk disk = some.open();
            assertThat(disk.list())
                    .doesNotContain(NodeIdentity.FILE_NAME)
                    .allMatch(Replacement::mayReplace);

            Replacement.prepare(disk, FIRST, lastRun, 50);

            assertThat(Replacement.lastGroupLost(disk)).hasValue(50);
            assertThat(IncarnationHistory.plan(disk, false, 80))
                    .isEqualTo(new IncarnationHistory(8, List.of(70L, 80L)));
        }
    }
}
