package dev.stator.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.availability.Outage;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutageMonitorTest {
    private final Map<Outage, Outage> longest = new LinkedHashMap<>();
    private final OutageMonitor monitor =
            new OutageMonitor(each -> longest.put(each.beginning(), each));

    private void look(int... shares) {
        for (int i = 0; i < shares.length; i++) {
            monitor.observe(shares[i], 1_000 + 250L * i, 1_000 + 250L * i);
        }
    }

    @Test
    void aLeadershipTransferIsNoOutage() {
        look(5, 0, 5, 0);
        assertThat(longest).isEmpty();
    }

    @Test
    void anOutageBeginsBeforeItIsNoticedAndHasNoGaps() {
        look(5, 5, Outage.ALL_PARTITIONS, Outage.ALL_PARTITIONS, 0);
        assertThat(longest.values())
                .containsExactly(
                        new Outage(400, 1_250, Outage.Cause.LEADERLESS, 5),
                        new Outage(1_250, 1_750, Outage.Cause.NOT_READY));
    }
}
