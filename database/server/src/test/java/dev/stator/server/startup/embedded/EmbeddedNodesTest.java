package dev.stator.server.startup.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.roles.archive.ProcessArchive;
import dev.stator.server.roles.node.LocalTransport;
import dev.stator.server.roles.runtime.AccountClocks;
import dev.stator.server.roles.runtime.IndexProgress;
import dev.stator.server.roles.runtime.JobPorts;
import dev.stator.server.roles.runtime.KnownThrottling;
import dev.stator.server.roles.runtime.LoopThread;
import dev.stator.server.roles.runtime.ProcessMeter;
import dev.stator.server.roles.runtime.RouterCaches;
import dev.stator.storageengine.disk.DirectoryLockedException;
import dev.stator.storagenode.partition.MemoryState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmbeddedNodesTest {
    /** The nodes record the level before they write anything. */
    @Test
    void theDirectoriesSayFromTheStartThatTheyAreOfTheNewestLevel() throws Exception {
        ZoneDirectories zones = new ZoneDirectories(new DataLocation.InMemory());
        InitialCluster initialCluster = zones.open();
        EmbeddedNodes.SharedResources shared =
                new EmbeddedNodes.SharedResources(
                        new LocalTransport(),
                        RouterCaches.ELSEWHERE,
                        new IndexProgress(),
                        new AccountClocks(),
                        LoopThread.forNodesOfOneProcess(2),
                        2,
                        MemoryBudget.ofProcess(3),
                        () -> MemoryState.FREE,
                        Settings.NONE,
                        ProcessArchive.ofEmbedded(
                                Settings.NONE,
                                new DataLocation.InMemory(),
                                MemoryBudget.ofProcess(3)),
                        JobPorts.NONE,
                        new KnownThrottling(ThrottlingMode.OFF),
                        new ProcessMeter(List.of(), 0));
        try (EmbeddedNodes nodes = new EmbeddedNodes(zones, initialCluster, shared, _ -> {})) {
            nodes.start();
            assertThat(nodes.all())
                    .hasSize(3)
                    .allMatch(node -> node.featureLevel() == FeatureLevel.HIGHEST);
        }
    }

    @Test
    void aNodeWhoseDirectoryIsFullOrStillHeldIsTriedAgain() {
        assertThat(EmbeddedNodes.isTransient(new IOException("No space left on device"))).isTrue();
        assertThat(EmbeddedNodes.isTransient(new DirectoryLockedException("zone-a", "process 7")))
                .isTrue();
        assertThat(EmbeddedNodes.isTransient(new IOException("Input/output error"))).isFalse();
    }
}
