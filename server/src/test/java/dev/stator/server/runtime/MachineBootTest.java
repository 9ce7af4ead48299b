package dev.stator.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.storage.archive.spool.ClockFile;
import org.junit.jupiter.api.Test;

class MachineBootTest {
    private static final long SECOND = 1_000_000;

    private static ClockFile.Boot boot(long uptimeSeconds) {
        return MachineBoot.of("boot", () -> uptimeSeconds * SECOND, () -> 1_000 * SECOND);
    }

    @Test
    void theTimeOfASuspensionCounts() {
        assertThat(boot(5_000).micros().getAsLong()).isEqualTo(5_000 * SECOND);
    }

    @Test
    void theTimeSinceTheStartOfAContainerDoesNotCount() {
        assertThat(boot(3).micros().getAsLong()).isEqualTo(1_000 * SECOND);
        assertThat(boot(3).id()).isNotEqualTo(boot(1_000).id());
    }
}
