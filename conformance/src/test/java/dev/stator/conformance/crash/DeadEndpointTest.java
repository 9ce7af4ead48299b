package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class DeadEndpointTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * The canary of zone a has had 200 or more failed reads at gamma, far more than raise an alarm.
     */
    private static final Pattern MANY_FAILURES =
            Pattern.compile("(?m)^a gamma +\\d+ +[2-9]\\d\\d ");

    @Test
    void theEndpointOfANodeThatIsDownRaisesNoCriticalAlarm(@TempDir Path directory)
            throws Exception {
        ThreeProcesses cluster = new ThreeProcesses(directory, "-Dstator.canaryPresenceMillis=300");
        cluster.allowCanaries();
        try {
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> canaries(cluster).contains("a gamma"));
            cluster.kill("gamma");
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> MANY_FAILURES.matcher(canaries(cluster)).find());
            assertThat(cluster.tool("admin", "alarms"))
                    .contains("NodeUnheard")
                    .doesNotContain("CanaryBurns");
        } finally {
            cluster.stop();
        }
    }

    private static String canaries(ThreeProcesses cluster) {
        return cluster.tool("admin", "availability", "--measure", "canary");
    }
}
