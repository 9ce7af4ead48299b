package dev.stator.server.roles.triggers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.consumers.triggers.MappingStatus;
import dev.stator.server.monitoring.metrics.Scrape;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TriggerReportTest {
    private static MappingStatus status(
            String uuid, boolean isEnabled, long ageSeconds, boolean isTrimmed) {
        return new MappingStatus(
                Mappings.of(uuid, isEnabled),
                ageSeconds * 1_000,
                4,
                3,
                2,
                1,
                isTrimmed,
                uuid.equals("a"));
    }

    @Test
    void anEnabledMappingIsBehindFiveMinutesAfterItsWindow() {
        List<MappingStatus> mappings =
                List.of(
                        status("a", true, 360, false),
                        status("b", true, 361, false),
                        status("c", false, 999, true));

        assertThat(new TriggerReport(mappings, 0).conditions())
                .map(condition -> condition.kind().title() + " " + condition.subject())
                .containsExactly(
                        "TriggerRecordsDiscarded mapping a",
                        "TriggerBehind mapping b",
                        "TriggerRecordsTrimmed mapping c");
    }

    @Test
    void ofTooManyMappingsThoseFurthestBehindHaveMetrics() {
        Scrape all = new Scrape();
        new TriggerReport(
                        IntStream.rangeClosed(0, TriggerReport.MAPPINGS_MAX)
                                .mapToObj(i -> status("m" + i, true, i, false))
                                .toList(),
                        0)
                .addTo(all);

        assertThat(
                        new String(all.text(), UTF_8)
                                .lines()
                                .filter(line -> line.startsWith("stator_trigger_errors_total")))
                .hasSize(TriggerReport.MAPPINGS_MAX)
                .noneMatch(line -> line.contains("\"m0\""))
                .contains(
                        "stator_trigger_errors_total{account=\"123456789012\",function=\"f\",mapping=\"m1\",table=\"orders\"} 3.0");
    }
}
