package dev.stator.tools.gameday;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.plot.Plot;
import dev.stator.model.plot.Plot.Pen;
import dev.stator.tools.gameday.ScenarioResult.FaultResults;
import dev.stator.tools.gameday.ScenarioResult.WriteCounts;
import dev.stator.tools.gameday.TimelineEntry.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The measures, the verdict and the report, from made-up runs. */
class VerdictTest {
    private static final String HOSTILE = "</td><script>alert(\"x\")</script><img src=x> & %s";
    private static final long FAULT_MILLIS = 2_000;
    private static final long REPAIR_MILLIS = 20_000;

    // A lost zone that meets each objective exactly.
    private List<ClientCall> calls = new ArrayList<>(quickCalls(999));
    private Optional<TimelineEntry> detection = Optional.of(entry(FAULT_MILLIS + 10_000, "away"));
    private Optional<String> evidence = Optional.of("gone");
    private OptionalLong wholeMillis = OptionalLong.of(REPAIR_MILLIS + 60_000);
    private Optional<WriteCounts> writes = Optional.of(new WriteCounts(500, 0));
    private Optional<String> finding = Optional.empty();
    private FaultResults faultResults = FaultResults.NONE;

    VerdictTest() {
        calls.add(new ClientCall(3_000, 8_000, false, 3));
    }

    private static List<ClientCall> quickCalls(int count) {
        return LongStream.range(0, count)
                .mapToObj(i -> new ClientCall(i * 10, i * 10 + 5, true, 1))
                .toList();
    }

    private static TimelineEntry entry(long millis, String text) {
        return new TimelineEntry(millis, Source.HEALTH, "AWAY", "a1", text);
    }

    private ScenarioResult result() {
        Milestones milestones =
                new Milestones(
                        OptionalLong.of(FAULT_MILLIS),
                        evidence,
                        detection,
                        OptionalLong.of(REPAIR_MILLIS),
                        wholeMillis,
                        finding);
        return new ScenarioResult(
                Scenario.ZONE_LOST,
                milestones,
                new CallHistory(calls),
                writes,
                faultResults,
                detection.stream().toList());
    }

    private List<String> missed() {
        ScenarioResult result = result();
        List<String> missed =
                result.checks().stream()
                        .filter(check -> !check.isMet())
                        .map(check -> check.subject() + ": " + check.measured())
                        .toList();
        assertThat(result.isMet()).isEqualTo(missed.isEmpty());
        return missed;
    }

    @Test
    void objectivesAreMetAtTheirBounds() {
        assertThat(missed()).isEmpty();
        assertThat(result().summary())
                .containsExactly(
                        "zone-lost: met; time to detect 10.0 s, disruption 5.0 s, time to recover 60.0 s, calls that succeeded 999 of 1000, lost writes 0 of 500");
    }

    @Test
    void eachObjectiveIsMissedJustBeyondItsBound() {
        detection = Optional.of(entry(FAULT_MILLIS + 10_001, "away"));
        calls.add(new ClientCall(9_000, 9_001, false, 3));
        wholeMillis = OptionalLong.of(REPAIR_MILLIS + 60_001);
        writes = Optional.of(new WriteCounts(500, 1));

        assertThat(missed())
                .containsExactly(
                        "time to detect: 10.1 s",
                        "disruption: 5.1 s",
                        "time to recover: 60.1 s",
                        "calls that succeeded: 999 of 1001",
                        "lost writes: 1 of 500");
        assertThat(result().summary())
                .hasSize(6)
                .contains("  missed: lost writes: 1 of 500 (objective: none)");
    }

    @Test
    void whatWasNotMeasuredIsMissed() {
        calls = List.of();
        detection = Optional.empty();
        evidence = Optional.empty();
        wholeMillis = OptionalLong.empty();
        writes = Optional.empty();
        finding = Optional.of("b1 has ended");

        assertThat(missed())
                .containsExactly(
                        "time to detect: never",
                        "time to recover: never",
                        "calls that succeeded: 0 of 0",
                        "lost writes: not checked",
                        "the fault took effect: not shown",
                        "the scenario: b1 has ended");
    }

    @Test
    void aCheckOfTheFaultCounts() {
        faultResults =
                new FaultResults(
                        List.of(new ObjectiveCheck("gaps", "none", "1", false)), List.of());

        assertThat(missed()).containsExactly("gaps: 1");
    }

    @Test
    void disruptionCountsOverlappingCallsOnce() {
        CallHistory seen =
                new CallHistory(
                        List.of(
                                new ClientCall(5_000, 5_020, false, 3),
                                new ClientCall(1_000, 2_000, true, 2),
                                new ClientCall(1_100, 1_700, true, 1),
                                new ClientCall(1_500, 2_400, true, 1),
                                new ClientCall(3_000, 3_500, true, 1)));

        assertThat(seen.disruptionMillis()).isEqualTo(1_420);
        assertThat(seen.countBySecond(ClientCall::succeeded)).containsExactly(0, 3, 0, 1, 0);
        assertThat(seen.latencyBySecond(0.5)).containsExactly(0, 900, 0, 500, 0);
        assertThat(seen.latencyBySecond(1)).containsExactly(0, 1_000, 0, 500, 0);
    }

    @Test
    void onlyAnAcknowledgedWriteCanBeLostAndItStaysLost() {
        AcknowledgedWrites book = new AcknowledgedWrites();
        assertThat(book.newest()).isEmpty();
        List.of(0, 1, 3).forEach(book::acknowledge);
        assertThat(book.newest()).hasValue(3);

        assertThat(book.compare(BitSet.valueOf(new long[] {0b11011})))
                .isEqualTo(new WriteCounts(3, 0));
        assertThat(book.compare(BitSet.valueOf(new long[] {0b1001})))
                .isEqualTo(new WriteCounts(3, 1));
        book.markLost(3);
        assertThat(book.compare(BitSet.valueOf(new long[] {0b1111})))
                .isEqualTo(new WriteCounts(3, 2));
        assertThat(book.examples(BitSet.valueOf(new long[] {0b1001})))
                .containsExactly("write 1 is not in the table", "write 3 was missing in a read");
    }

    @Test
    void aScenarioThatDidNotRunFailsTheDay() {
        GameDayResult whole = new GameDayResult(List.of(Scenario.ZONE_LOST), List.of(result()), "");
        GameDayResult cut =
                new GameDayResult(
                        List.of(Scenario.ZONE_LOST, Scenario.HOT_KEY), List.of(result()), "");

        assertThat(whole.isMet()).isTrue();
        assertThat(HtmlReport.of(whole)).doesNotContain("class=\"missed\"", "not run");
        assertThat(cut.isMet()).isFalse();
        assertThat(HtmlReport.of(cut))
                .contains(
                        "1 of 2 scenarios met their objectives; 1 did not run",
                        "<td>hot-key</td><td class=\"missed\">not run");
    }

    @Test
    void hostileTextStaysTextAndTheReportLoadsNothing() {
        detection = Optional.of(entry(3_000, HOSTILE));
        evidence = Optional.of(HOSTILE);
        finding = Optional.of(HOSTILE);
        faultResults =
                new FaultResults(
                        List.of(new ObjectiveCheck(HOSTILE, HOSTILE, HOSTILE, true)),
                        List.of(
                                new Plot(HOSTILE, HOSTILE)
                                        .line(HOSTILE, Pen.SERVED, new double[] {1})));

        String html =
                HtmlReport.of(
                        new GameDayResult(List.of(Scenario.ZONE_LOST), List.of(result()), HOSTILE));

        assertThat(html)
                .doesNotContain("<script", "<img", "<link", "url(")
                .contains(
                        "detected: &lt;/td&gt;&lt;script&gt;alert(&quot;x&quot;)&lt;/script&gt;&lt;img src=x&gt; &amp; %s")
                .contains("default-src 'none'");
        assertThat(html.split("<svg", -1)).hasSize(4);
    }

    @Test
    void aFullTimelineSaysSoAndKeepsWhatTheGameDoes() {
        Timeline timeline = new Timeline();
        IntStream.range(0, 2 * Timeline.ENTRIES_MAX)
                .forEach(_ -> timeline.add(Source.EVENT, "event"));
        timeline.add(Source.GAME, "repaired");

        assertThat(timeline.entries())
                .hasSize(Timeline.ENTRIES_MAX + 2)
                .map(TimelineEntry::text)
                .endsWith("event", "further reports of Stator are left out", "repaired");
    }

    @Test
    void theManualStatesTheObjectives() throws IOException {
        String page = Files.readString(Path.of("../../docs/internals/verification.md"));
        for (Scenario scenario : Scenario.values()) {
            Objectives bounds = scenario.objectives();
            assertThat(page)
                    .contains(
                            "| `%s` | %d | %d | %d | %s |"
                                    .formatted(
                                            scenario.label(),
                                            bounds.detectSeconds(),
                                            bounds.disruptionSeconds(),
                                            bounds.recoverSeconds(),
                                            bounds.successPercent() > 0
                                                    ? bounds.successPercent() + " %"
                                                    : "some"));
        }
    }
}
