package dev.stator.router.metering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.admin.MetricSeries.Datapoint;
import dev.stator.router.metering.MetricHistory.Resolution;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetricHistoryTest {
    private static final long START = 1_800_000_000;

    private final MetricHistory history = new MetricHistory();

    private List<Datapoint> averages(int seconds, long nowSecond) {
        return history.averages(Resolution.reaching(seconds), nowSecond).getFirst().points();
    }

    @Test
    void aLongerTimeHasLongerStepsAndAStepWithoutAValueIsLeftOut() {
        history.add("m", START, 2);
        history.add("m", START + 25, 4);
        history.add("m", START + 70, 9);

        assertThat(averages(900, START + 70))
                .containsExactly(
                        new Datapoint(START, 2),
                        new Datapoint(START + 20, 4),
                        new Datapoint(START + 70, 9));
        assertThat(averages(901, START + 70))
                .containsExactly(new Datapoint(START, 3), new Datapoint(START + 60, 9));
        assertThat(history.sums(Resolution.reaching(86_400), START + 70, "").getFirst().points())
                .containsExactly(new Datapoint(START, 15));
    }

    @Test
    void aValueNeverShowsAtAnotherTime() {
        history.add("m", START, 2);

        assertThat(averages(900, START + 900)).isEmpty();
        assertThat(averages(900, START - 900)).isEmpty();
        history.add("m", START + 900, 8);
        assertThat(averages(900, START + 900)).containsExactly(new Datapoint(START + 900, 8));
    }
}
