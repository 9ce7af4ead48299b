package dev.stator.bootstrap.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A node and one that knows it, through restarts, restored copies and twins. */
class PeerIncarnationsTest {
    private static final UUID NODE = new UUID(1, 2);

    private final Disk peerDisk;
    private final SimulatedDisk nodeDisk = new SimulatedDisk();
    private long nextName = 1_000;

    PeerIncarnationsTest() throws IOException {
        peerDisk = new SimulatedDisk().open();
    }

    private static Disk restored(SimulatedDisk.Image image) throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        disk.restore(image);
        return disk.open();
    }

    private IncarnationHistory start(Disk disk) throws IOException {
        IncarnationHistory runs = IncarnationHistory.plan(disk, false, nextName++);
        runs.store(disk);
        return runs;
    }

    private boolean isAdmitted(IncarnationHistory runs) throws IOException {
        return PeerIncarnations.open(peerDisk).admit(Map.of(NODE, runs));
    }

    @Test
    void aNodeThatRestartsIsAdmittedHoweverOften() throws IOException {
        Disk disk = nodeDisk.open();
        for (int run = 1; run <= IncarnationHistory.REMEMBERED + 10; run++) {
            IncarnationHistory runs = start(disk);
            assertThat(runs.incarnation()).isEqualTo(run);
            if (run % 7 == 1) {
                assertThat(isAdmitted(runs)).isTrue();
                assertThat(isAdmitted(runs)).as("again").isTrue();
            }
        }
    }

    @Test
    void anOlderCopyIsRefusedHoweverOftenItIsStarted() throws IOException {
        Disk disk = nodeDisk.open();
        start(disk);
        start(disk);
        SimulatedDisk.Image copy = nodeDisk.image();
        start(disk);
        assertThat(isAdmitted(start(disk))).isTrue();

        Disk restored = restored(copy);
        for (int run = 3; run < 10; run++) {
            assertThat(isAdmitted(start(restored))).as("run %s", run).isFalse();
        }
        assertThat(isAdmitted(start(disk))).as("the node itself").isTrue();
    }

    @Test
    void ofTwoCopiesThatRunOnlyTheFirstIsAdmitted() throws IOException {
        Disk disk = nodeDisk.open();
        start(disk);
        SimulatedDisk.Image copy = nodeDisk.image();
        assertThat(isAdmitted(start(disk))).isTrue();
        assertThat(isAdmitted(start(restored(copy)))).isFalse();
    }

    @Test
    void aLaterRunTakesThePlaceOfAnEarlierOne() throws IOException {
        Disk disk = nodeDisk.open();
        assertThat(isAdmitted(start(disk))).isTrue();
        SimulatedDisk.Image copy = nodeDisk.image();
        assertThat(isAdmitted(start(disk))).isTrue();
        assertThat(isAdmitted(start(restored(copy)))).isFalse();
    }

    @Test
    void anUpdateOfAnyNodeIsRecorded() throws IOException {
        UUID other = new UUID(NODE.getMostSignificantBits(), NODE.getLeastSignificantBits() + 1);
        Disk disk = nodeDisk.open();
        IncarnationHistory first = start(disk);
        IncarnationHistory second = start(disk);
        IncarnationHistory third = start(disk);
        PeerIncarnations.open(peerDisk).admit(Map.of(NODE, first, other, first));
        PeerIncarnations.open(peerDisk).admit(new TreeMap<>(Map.of(NODE, second, other, first)));
        assertThat(isAdmitted(first)).isFalse();
        PeerIncarnations.open(peerDisk).admit(new TreeMap<>(Map.of(NODE, second, other, third)));
        assertThat(PeerIncarnations.open(peerDisk).admit(Map.of(other, second))).isFalse();
    }

    @Test
    void everyRunThatIsNamedCounts() {
        IncarnationHistory runs = new IncarnationHistory(3, List.of(11L, 12L, 13L));
        for (int run = 1; run <= 3; run++) {
            assertThat(runs.includes(run, 10 + run)).isTrue();
            assertThat(runs.includes(run, 99)).as("another run %s", run).isFalse();
        }
        assertThat(runs.includes(4, 14)).isFalse();
    }

    @Test
    void aDirectoryInUseThatLacksItsRunsIsDamaged() {
        assertThatThrownBy(() -> IncarnationHistory.plan(nodeDisk.open(), true, 1))
                .isInstanceOf(DamagedFileException.class);
    }

    @Test
    void historiesAreReadAsTheyWereWritten() throws IOException {
        Disk disk = nodeDisk.open();
        start(disk);
        IncarnationHistory runs = start(disk);
        assertThat(IncarnationHistory.decode(runs.encode())).isEqualTo(runs);
        assertThatThrownBy(() -> IncarnationHistory.decode(new byte[30]))
                .isInstanceOf(DamagedFileException.class);
    }

    @Test
    void aNodeIsAdmittedAfterMoreRunsThanItRemembers() throws IOException {
        assertThat(isAdmitted(new IncarnationHistory(1, List.of(11L)))).isTrue();

        assertThat(isAdmitted(new IncarnationHistory(3, List.of(12L, 13L)))).isTrue();
        assertThat(PeerIncarnations.open(peerDisk).latest(NODE))
                .contains(new IncarnationHistory(3, List.of(13L)));
    }
}
