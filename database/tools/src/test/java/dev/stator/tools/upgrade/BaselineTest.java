package dev.stator.tools.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.admin.MonitorCall.AskedNode;
import dev.stator.model.admin.MonitorCall.MeasuredNode;
import dev.stator.model.admin.MonitorCall.Quality;
import dev.stator.model.admin.MonitorCall.Tallies;
import dev.stator.model.admin.MonitorCall.Tally;
import dev.stator.tools.canary.CallStats;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BaselineTest {
    private static final Instant NOW = Instant.parse("2026-12-24T18:00:00Z");
    private static final String NODE = "reads at node a";

    private static StatsSample sample(
            String subject, long calls, long failed, double p50, double p99) {
        StatsSample sample = new StatsSample();
        sample.stats().put(subject, new CallStats(calls, failed, p50, p99));
        return sample;
    }

    private static Baseline after(long calls, long failed, double p50, double p99) {
        return Baseline.none().with(sample(NODE, calls, failed, p50, p99), NOW);
    }

    @Test
    void errorsRiseBeyondTwiceTheEarlierShare() {
        Baseline baseline = after(10_000, 10, 1, 5);
        assertThat(baseline.regressions(sample(NODE, 10_000, 20, 1, 5), 2)).isEmpty();
        assertThat(baseline.regressions(sample(NODE, 10_000, 30, 1, 5), 2))
                .containsExactly(NODE + ": 30 of 10000 have failed; 10 of 10000 at the last check");
    }

    @Test
    void withoutEarlierFiguresOnlyErrorsCount() {
        assertThat(Baseline.none().regressions(sample(NODE, 500, 2, 900, 900), 2)).isEmpty();
        assertThat(Baseline.none().regressions(sample(NODE, 500, 3, 1, 1), 2))
                .containsExactly(NODE + ": 3 of 500 have failed");
    }

    @Test
    void latencyRisesBeyondTheFactorAndTheSlack() {
        Baseline baseline = after(1_000, 0, 10, 50);
        assertThat(baseline.regressions(sample(NODE, 1_000, 0, 25, 300), 2)).isEmpty();
        assertThat(baseline.regressions(sample(NODE, 99, 0, 500, 900), 2)).isEmpty();
        assertThat(baseline.regressions(sample(NODE, 1_000, 0, 26, 50), 3)).isEmpty();
        assertThat(baseline.regressions(sample(NODE, 1_000, 0, 26, 50), 2))
                .containsExactly(NODE + ": the median is 26.0 ms; 10.0 ms at the last check");
        assertThat(baseline.regressions(sample(NODE, 1_000, 0, 10, 301), 2))
                .singleElement()
                .asString()
                .contains("99th percentile");
    }

    @Test
    void smallRisesDoNotAddUp() {
        Baseline baseline = after(1_000, 0, 10, 50).with(sample(NODE, 1_000, 0, 20, 50), NOW);
        assertThat(baseline.regressions(sample(NODE, 1_000, 0, 40, 50), 2))
                .containsExactly(NODE + ": the median is 40.0 ms; 10.0 ms at the first check");
    }

    @Test
    void anotherEndpointStandsInForOneThatWasNotChecked() {
        Baseline baseline =
                Baseline.none().with(sample("reads of the canary at http://a", 200, 0, 2, 9), NOW);
        assertThat(
                        baseline.regressions(
                                sample("reads of the canary at http://b", 200, 0, 50, 60), 2))
                .hasSize(1);
        assertThat(
                        baseline.regressions(
                                sample("writes of the canary at http://b", 200, 0, 50, 60), 2))
                .isEmpty();
    }

    @Test
    void nodesThatDidNotAnswerHaveNoFigures() {
        StatsSample sample = new StatsSample();
        Tally none = new Tally(0, 0, 0, Optional.empty());
        Tally some = new Tally(200, 4, 0, Optional.of(new Quality(0.98, 1.5, 8)));
        sample.addNodes(List.of(node("a", "ANSWERED", some, none), node("b", "OLDER", none, none)));
        assertThat(sample.stats()).containsEntry(NODE, new CallStats(200, 4, 1.5, 8));
        assertThat(sample.hasNode("b")).isFalse();
    }

    private static MeasuredNode node(String name, String answer, Tally reads, Tally writes) {
        return new MeasuredNode(
                new AskedNode(name, answer),
                true,
                false,
                new Tallies(reads, writes),
                BigDecimal.ZERO,
                List.of());
    }

    @Test
    void theFileKeepsFiguresForADay(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("new/state.json");
        assertThat(Baseline.read(file, NOW).exists()).isFalse();
        after(1_000, 1, 10, 50).write(file);
        assertThat(Baseline.read(file, NOW.plus(Baseline.AGE_MAX)).last().stats())
                .containsEntry(NODE, new CallStats(1_000, 1, 10, 50));
        assertThat(Baseline.read(file, NOW.plus(Baseline.AGE_MAX).plusSeconds(1)).exists())
                .isFalse();
    }

    @Test
    void aForeignFileIsRefused(@TempDir Path directory) throws IOException {
        for (String text : List.of("name: alpha", "{}", "[1]", "{\"At\":\"" + NOW + "\"}")) {
            Path file = Files.writeString(directory.resolve("other"), text);
            assertThatThrownBy(() -> Baseline.read(file, NOW))
                    .hasMessageContaining("upgrade-check did not write it");
        }
    }
}
