package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storageengine.store.MemoryPartitionStore;
import dev.stator.storagenode.shard.port.ScrubLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class FileScrubTest {
    /** No salvage follows such an error, so the file must stay listed without one. */
    @Test
    void positionsThatTheDiskRefusesToReadAreListedAsDamaged() throws Exception {
        var subject =
                new FileScrub.ScrubbedFiles(
                        new SimulatedDisk().open(),
                        List.of(),
                        StoreLoopTest.changes(),
                        BadSector.under(new MemoryPartitionStore()));
        try (FileScrub scrub = new FileScrub("node", ScrubLimits.DEFAULT, subject)) {
            scrub.start();
            scrub.request();
            await().until(() -> !scrub.report().isRunning());
            assertThat(scrub.report().damaged()).containsExactly("store (cannot be read)");
        }
    }
}
