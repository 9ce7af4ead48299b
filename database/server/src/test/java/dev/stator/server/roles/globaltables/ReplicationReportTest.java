package dev.stator.server.roles.globaltables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.consumers.globaltables.ReplicationStatus;
import dev.stator.model.admin.ReplicationCall.EndedTable;
import dev.stator.model.admin.ReplicationCall.Lag;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.AlarmRegistry;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.monitoring.metrics.Scrape;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationReportTest {
    private static ReplicationReport report(
            State state, long latencyMillis, boolean hasDiffered, boolean isOverdue) {
        return new ReplicationReport(
                "us-east-1",
                List.of(
                        new ReplicationStatus(
                                "1",
                                "orders",
                                "eu-west-1",
                                state,
                                latencyMillis,
                                7,
                                0,
                                hasDiffered,
                                isOverdue,
                                Lag.NONE)),
                List.of(),
                0);
    }

    @Test
    void aStaleRegionAndAnEndedTableHaveAlarms() {
        var stale =
                new ReplicationStatus(
                        "1",
                        "orders",
                        "eu-west-1",
                        State.ACTIVE,
                        0,
                        0,
                        0,
                        false,
                        false,
                        new Lag(Optional.of(70_000L), true, false));
        var report =
                new ReplicationReport(
                        "us-east-1",
                        List.of(stale),
                        List.of(new EndedTable("1", "gone", Optional.of("eu-west-1"), false)),
                        0);

        assertThat(report.conditions(link("up")))
                .map(Condition::kind)
                .containsExactly(AlarmKind.REGION_STALE, AlarmKind.REPLICATION_ENDED);
        assertThat(report.conditions(link("down")))
                .filteredOn(it -> !it.isCovered())
                .map(Condition::kind)
                .containsExactly(AlarmKind.REGION_UNREACHABLE, AlarmKind.REPLICATION_ENDED);
    }

    private static List<ReplicationReport.LinkState> link(String link) {
        Optional<RemoteRegionClient.LinkProblem> problem =
                Optional.of(new RemoteRegionClient.LinkProblem("TLS fails", System.nanoTime()))
                        .filter(_ -> link.equals("down"));
        return List.of(
                new ReplicationReport.LinkState(
                        "eu-west-1", link.equals("paused"), problem, 0, 0, OptionalLong.empty()));
    }

    @ParameterizedTest
    @CsvSource({
        "up,ACTIVE,60000,false,false,''",
        "up,ACTIVE,60001,false,false,ReplicationBehind",
        "up,SEEDING,900000,false,false,''",
        "up,MISSING,900000,false,true,ReplicationStopped",
        "up,ACTIVE,0,true,true,RegionsDiffered VerificationOverdue",
        "down,UNREACHABLE,900000,false,true,RegionUnreachable",
        "paused,UNREACHABLE,900000,true,true,ReplicationPaused RegionsDiffered"
    })
    void eachCauseHasOneAlarm(
            String link,
            State state,
            long latencyMillis,
            boolean hasDiffered,
            boolean isOverdue,
            String alarms) {
        List<Condition> found =
                report(state, latencyMillis, hasDiffered, isOverdue).conditions(link(link));

        assertThat(
                        found.stream()
                                .filter(each -> !each.isCovered())
                                .map(each -> each.kind().title())
                                .collect(Collectors.joining(" ")))
                .isEqualTo(alarms);
    }

    /** Returns the names of the alarms that fire within five minutes. */
    private static List<String> fired(IntFunction<List<Condition>> conditions) {
        AlarmRegistry book = new AlarmRegistry();
        return IntStream.range(0, 300)
                .boxed()
                .flatMap(second ->
                        book.update(conditions.apply(second), 0, second * 1_000L).stream())
                .map(Alarm::name)
                .distinct()
                .toList();
    }

    private static List<Condition> conditions(String link, State state, long latencySeconds) {
        return report(state, latencySeconds * 1_000, false, false).conditions(link(link));
    }

    @Test
    void aLinkThatLosesOnlyLargeCallsStopsReplication() {
        assertThat(
                        fired(second ->
                                conditions(second % 5 < 2 ? "down" : "up", State.FAILING, second)))
                .containsExactly("ReplicationStopped");
    }

    @Test
    void aTableThatIsBehindThroughBriefFaultsOfSeveralKindsFires() {
        assertThat(
                        fired(second ->
                                switch (second % 5) {
                                    case 0 -> conditions("down", State.ACTIVE, second);
                                    case 1, 2 -> conditions("up", State.FAILING, second);
                                    default -> conditions("up", State.ACTIVE, second);
                                }))
                .containsExactly("ReplicationBehind");
    }

    @ParameterizedTest
    @CsvSource({
        "down,25,''",
        "down,59,RegionUnreachable",
        "down,200,RegionUnreachable",
        "paused,59,''",
        "paused,200,ReplicationPaused"
    })
    void theEndOfAnOutageFiresNoAlarmOfATable(String link, int seconds, String alarms) {
        List<String> fired =
                fired(second -> {
                    String now = second >= 1 && second <= seconds ? link : "up";
                    State state = second <= seconds + 10 ? State.UNREACHABLE : State.ACTIVE;
                    return conditions(now, state, second <= seconds + 25 ? second : 0);
                });

        assertThat(String.join(" ", fired)).isEqualTo(alarms);
    }

    private static List<ReplicationReport.LinkState> linkWithOffset(long millis) {
        return List.of(
                new ReplicationReport.LinkState(
                        "eu-west-1", false, Optional.empty(), 0, 0, OptionalLong.of(millis)));
    }

    @Test
    void clocksThatDifferByMoreThanASecondRaiseAnAlarm() {
        ReplicationReport report = new ReplicationReport("us-east-1", List.of(), List.of(), 0);

        assertThat(report.conditions(linkWithOffset(1_000))).isEmpty();
        assertThat(report.conditions(linkWithOffset(-1_000))).isEmpty();
        assertThat(report.conditions(linkWithOffset(1_001)))
                .singleElement()
                .asString()
                .contains("the clock of eu-west-1 is 1.0 s ahead of that of us-east-1");
        assertThat(report.conditions(linkWithOffset(-2_500)))
                .containsExactly(
                        new Condition(
                                AlarmKind.REGION_CLOCKS_DIFFER,
                                "region eu-west-1",
                                "the clock of eu-west-1 is 2.5 s behind that of us-east-1"));
    }

    @Test
    void theOffsetOfAClockHasASampleOnlyWhileItIsKnown() {
        ReplicationReport report = new ReplicationReport("us-east-1", List.of(), List.of(), 0);
        Scrape known = new Scrape();
        Scrape unknown = new Scrape();
        report.addTo(known, linkWithOffset(-2_500));
        report.addTo(unknown, link("up"));

        assertThat(new String(known.text(), UTF_8))
                .contains("stator_link_clock_offset_seconds{receiving_region=\"eu-west-1\"} -2.5");
        assertThat(new String(unknown.text(), UTF_8)).doesNotContain("clock_offset_seconds{");
    }

    @Test
    void samplesNameBothRegions() {
        Scrape all = new Scrape();
        report(State.ACTIVE, 1_500, false, false).addTo(all.inRegion("us-east-1"), link("up"));

        assertThat(new String(all.text(), UTF_8))
                .contains(
                        "stator_replication_latency_seconds{account=\"1\",receiving_region=\"eu-west-1\",region=\"us-east-1\",table=\"orders\"} 1.5");
    }
}
