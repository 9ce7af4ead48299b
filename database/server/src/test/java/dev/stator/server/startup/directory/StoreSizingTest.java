package dev.stator.server.startup.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class StoreSizingTest {
    private static final MemoryBudget ONE_NODE = new MemoryBudget(16L << 30, 6L << 30, 1);
    private static final MemoryBudget THREE_NODES = new MemoryBudget(2L << 30, 819L << 20, 3);

    @Test
    void theStoresLeaveHalfOfTheDescriptors() {
        assertThat(StoreSizing.of(THREE_NODES, 1_024, 2).openFiles()).isEqualTo(170);
        assertThat(StoreSizing.of(ONE_NODE, 65_536, 2).openFiles()).isEqualTo(32_768);
    }

    @Test
    void littleMemoryKeepsFewFilesOpen() {
        assertThat(StoreSizing.of(THREE_NODES, 1 << 20, 2).openFiles()).isBetween(2_000, 4_000);
    }

    @Test
    void compactionsFollowTheProcessors() {
        assertThat(StoreSizing.of(ONE_NODE, 1_024, 1).compactions()).isOne();
        assertThat(StoreSizing.of(ONE_NODE, 1_024, 16).compactions()).isEqualTo(8);
    }
}
