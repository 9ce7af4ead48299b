package dev.stator.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.ThrottlingMode;
import dev.stator.server.archive.ProcessArchive;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.Settings;
import dev.stator.server.memory.MemoryBudget;
import dev.stator.server.node.LocalTransport;
import dev.stator.server.runtime.IndexProgress;
import dev.stator.server.runtime.JobPorts;
import dev.stator.server.runtime.KnownThrottling;
import dev.stator.server.runtime.LoopThread;
import dev.stator.server.runtime.ProcessMeter;
import dev.stator.server.runtime.RouterCaches;
import dev.stator.storage.disk.DirectoryLockedException;
import dev.stator.storage.formation.Genesis;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmbeddedNodesTest {
    /** The nodes record the level before they write anything. */
    @Test
    void theDirectoriesSayFromTheStartThatTheyAreOfTheNewestLevel() throws Exception {
        ZoneDirectories zones = new ZoneDirectories(new DataLocation.InMemory());
        Genesis genesis = zones.open();
        EmbeddedNodes.Shared shared =
                new EmbeddedNodes.Shared(
                        new LocalTransport(),
                        RouterCaches.ELSEWHERE,
                        new IndexProgress(),
                        LoopThread.forNodesOfOneProcess(2),
                        2,
                        MemoryBudget.ofProcess(3),
                        Settings.NONE,
                        ProcessArchive.ofEmbedded(
                                Settings.NONE,
                                new DataLocation.InMemory(),
                                MemoryBudget.ofProcess(3)),
                        JobPorts.NONE,
                        new KnownThrottling(ThrottlingMode.OFF),
                        new ProcessMeter(List.of(), 0));
        try (EmbeddedNodes nodes = new EmbeddedNodes(zones, genesis, shared, _ -> {})) {
            nodes.start();
            assertThat(nodes.all())
                    .hasSize(3)
                    .allMatch(node -> node.featureLevel() == FeatureLevel.HIGHEST);
        }
    }

    @Test
    void aNodeWhoseDirectoryIsFullOrStillHeldIsTriedAgain() {
        assertThat(EmbeddedNodes.mayPass(new IOException("No space left on device"))).isTrue();
        assertThat(EmbeddedNodes.mayPass(new DirectoryLockedException("zone-a", "process 7")))
                .isTrue();
        assertThat(EmbeddedNodes.mayPass(new IOException("Input/output error"))).isFalse();
    }
}
