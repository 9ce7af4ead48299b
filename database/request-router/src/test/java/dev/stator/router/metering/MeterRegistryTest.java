package dev.stator.router.metering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.table.Insights;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.MetricSeries;
import dev.stator.protocol.admin.MetricSeries.Datapoint;
import dev.stator.protocol.throttling.Consumption;
import dev.stator.protocol.throttling.Consumption.KeyText;
import dev.stator.protocol.throttling.Consumption.Measure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MeterRegistryTest {
    private final MeterRegistry book = new MeterRegistry(Long.MAX_VALUE);

    private static MeterReading written(String table, double units) {
        MeterReading reading = new MeterReading(new MeteredResource("1", table, ""));
        reading.units().consume(Access.WRITE, units);
        return reading;
    }

    private static MeterReading withKey(MeterReading reading) {
        KeySketch<KeyText> sketch = new KeySketch<>();
        sketch.add(new KeyText("k", Optional.empty()), 3);
        reading.noteKeys(
                Insights.Mode.ACCESSED_AND_THROTTLED_KEYS, Map.of(Measure.ACCESSED_KEYS, sketch));
        return reading;
    }

    private AdminResponse.Consumed recent(int seconds, long atMillis) {
        return book.recent(
                new AdminRequest.DescribeConsumption(Optional.empty(), Optional.empty(), seconds),
                1,
                atMillis);
    }

    private double totalOf(String table) {
        return book.totals().stream()
                .filter(total -> total.resource().table().equals(table))
                .mapToDouble(total -> total.units().consumed(Access.WRITE))
                .sum();
    }

    @Test
    void theHistoryOfATableHasItsIndexesAndNoOtherAccountsTable() {
        MeterReading index = new MeterReading(new MeteredResource("1", "a", "byDate"));
        index.units().throttle(Access.READ, Limit.MAX_ON_DEMAND, 7);
        MeterReading foreign = new MeterReading(new MeteredResource("2", "a", ""));
        foreign.units().consume(Access.WRITE, 100);
        book.add(List.of(written("a", 1), written("b", 50), foreign, index), 11_000);
        book.add(List.of(written("a", 2)), 19_000);

        assertThat(book.history(new MonitorCall.DescribeTableMetrics("1", "a", 900), 25_000))
                .containsExactlyInAnyOrder(
                        new MetricSeries(
                                "ConsumedWriteCapacityUnits", "", List.of(new Datapoint(10, 3))),
                        new MetricSeries(
                                "ReadThrottleEvents", "byDate", List.of(new Datapoint(10, 1))));
    }

    @Test
    void aBookSaysWhenItHasNoPlaceForAnotherHistory() {
        for (int i = 0; i < MeterReadings.RESOURCES_MAX; i++) {
            assertThat(book.isFull()).isFalse();
            book.add(List.of(written("t" + i, 1)), 0);
        }
        book.add(List.of(written("late", 1)), 0);

        assertThat(book.isFull()).isTrue();
        assertThat(book.history(new MonitorCall.DescribeTableMetrics("1", "late", 900), 0))
                .isEmpty();
    }

    @Test
    void littleMemoryBoundsTheHistoriesAndNotTheTotals() {
        MeterRegistry small = new MeterRegistry(2L * MeterRegistry.HISTORY_BYTES);
        var ofThird = new MonitorCall.DescribeTableMetrics("1", "c", 900);
        small.add(List.of(written("a", 1), written("b", 1), written("c", 1)), 0);

        assertThat(small.isFull()).isTrue();
        assertThat(small.totals())
                .extracting(total -> total.resource().table())
                .containsExactly("a", "b", "c");
        assertThat(small.history(ofThird, 0)).isEmpty();
        small.add(List.of(written("c", 1)), MeterRegistry.IDLE_MILLIS);
        assertThat(small.history(ofThird, MeterRegistry.IDLE_MILLIS)).hasSize(1);
    }

    @Test
    void recentCountsEndAndTotalsStay() {
        book.add(List.of(written("a", 1)), 5_000);
        book.add(List.of(written("a", 2)), 55_000);

        assertThat(recent(60, 69_000).millis()).isEqualTo(69_000);
        assertThat(recent(60, 69_000).resources().getFirst().writes().consumed()).isEqualTo(3);
        assertThat(recent(10, 69_000).resources().getFirst().writes().consumed()).isEqualTo(2);
        assertThat(recent(60, 120_000).resources()).isEmpty();
        assertThat(totalOf("a")).isEqualTo(3);
    }

    @Test
    void tablesBeyondTheBoundCountAsOthersUntilAnIdleOneGivesWay() {
        for (int i = 0; i < MeterReadings.RESOURCES_MAX + 5; i++) {
            book.add(List.of(written("t" + i, 1)), 0);
        }
        assertThat(book.totals()).hasSize(MeterReadings.RESOURCES_MAX + 1);
        assertThat(totalOf("(others)")).isEqualTo(5);
        assertThat(recent(60, 0).resources().getFirst().table()).isEqualTo("(others)");

        book.add(List.of(written("t0", 1), written("late", 7)), MeterRegistry.IDLE_MILLIS);

        assertThat(List.of(totalOf("t0"), totalOf("t1"), totalOf("late")))
                .containsExactly(2.0, 0.0, 7.0);
    }

    @Test
    void aRouterThatHasNotSeenTheSettingErasesNoKeys() {
        book.add(List.of(withKey(written("a", 1)), written("a", 1)), 0);

        assertThat(recent(60, 0).resources().getFirst().rankings().getFirst().keys()).hasSize(1);
    }

    @Test
    void theTablesOfCanariesAreLeftOut() {
        book.add(List.of(new MeterReading(new MeteredResource("canary", "a", ""))), 0);

        assertThat(book.totals()).isEmpty();
    }

    @Test
    void keysBeyondTheBoundLeaveTheirCountAsTheFloor() {
        for (int i = 0; i <= MeterReadings.RESOURCES_WITH_KEYS_MAX; i++) {
            book.add(List.of(withKey(written("t" + i, 1_000 - i))), 0);
        }
        List<Consumption> all = recent(60, 0).resources();

        assertThat(all.getFirst().rankings().getFirst().keys()).hasSize(1);
        assertThat(all.getLast().rankings())
                .containsExactly(new Consumption.KeyRanking(Measure.ACCESSED_KEYS, 3, List.of()));
    }
}
