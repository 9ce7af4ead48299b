package dev.stator.tools.floor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class PauseMonitorTest {
    private static final long WATCHED_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** More threads than processors: some have to stand still. */
    @Test
    void seesThatItsProcessorWasTakenAway() throws InterruptedException {
        int watches = 2 * Runtime.getRuntime().availableProcessors() + 1;
        PauseMonitor[] monitors = new PauseMonitor[watches];
        for (int i = 0; i < watches; i++) {
            monitors[i] = PauseMonitor.start();
        }
        long seen = 0;
        try {
            long end = System.nanoTime() + WATCHED_NANOS;
            while (System.nanoTime() < end) {
                Thread.onSpinWait();
            }
        } finally {
            for (PauseMonitor monitor : monitors) {
                Histogram standstills = monitor.end();
                seen += standstills.getTotalCount();
                assertThat(standstills.getMinNonZeroValue()).isGreaterThanOrEqualTo(1_000);
            }
        }
        assertThat(seen).isPositive();
    }
}
