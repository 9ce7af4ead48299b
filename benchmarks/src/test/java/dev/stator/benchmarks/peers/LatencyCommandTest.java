package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LatencyCommandTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--systems=oracle",
                "--systems=baseline",
                "--workload=z",
                "--keys=0",
                "--systems=bare",
                "--events=move,split"
            })
    void wrongFlagsStartNothing(String flag) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);

        assertThat(new LatencyCommand(out, out, Map.of()).execute(List.of(flag))).isEqualTo(2);
        assertThat(text.toString(UTF_8)).doesNotContain("starting");
    }

    @Test
    void requestsThatWaitForACallerAreTimedFromWhenTheyWereDue() throws Exception {
        long callNanos = 20_000_000;
        BlockingCallers.Call slow =
                (_, _) -> {
                    for (long end = System.nanoTime() + callNanos; System.nanoTime() < end; ) {
                        LockSupport.parkNanos(callNanos);
                    }
                    return null;
                };
        try (BlockingCallers one = new BlockingCallers(1, slow)) {
            RequestStats stats = one.offer(Workload.A, 10, new Pacing.OpenLoop(1_000), 10_000_000);

            assertThat(stats.successes()).isEqualTo(10);
            assertThat(LatencyTable.millis(stats, 100)).isGreaterThan(190);
        }
    }
}
