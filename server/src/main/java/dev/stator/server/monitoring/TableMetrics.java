package dev.stator.server.monitoring;

import static dev.stator.server.monitoring.ProcessMetrics.gauge;
import static dev.stator.server.monitoring.ProcessMetrics.point;

import dev.stator.core.admission.RateLimit;
import dev.stator.core.admission.Throttling;
import dev.stator.core.metering.MeterBook;
import dev.stator.core.metering.Reading;
import dev.stator.core.metering.Readings;
import dev.stator.core.metering.RequestCounts;
import dev.stator.core.metering.RequestOutcome;
import dev.stator.core.metering.Resource;
import dev.stator.core.metering.UnitCounts;
import dev.stator.core.operations.api.Metering;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.Consumption;
import dev.stator.core.wire.ThrottlingMode;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.Throughput;
import dev.stator.server.node.NodeStatus;
import dev.stator.server.runtime.ProcessMeter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics that CloudWatch has for tables and global indexes, of this process's routers. */
final class TableMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private final CounterSnapshot.Builder consumed =
            counter("stator_table_consumed_units", "Capacity units that requests have consumed.");
    private final CounterSnapshot.Builder throttleEvents =
            counter("stator_table_throttle_events", "Items and pages that a limit has refused.");
    private final CounterSnapshot.Builder throttledUnits =
            counter(
                    "stator_table_throttled_units",
                    "The least that the refused items and pages would have cost.");
    private final CounterSnapshot.Builder requests =
            counter("stator_table_requests", "Requests that have used a table, by how they ended.");
    private final CounterSnapshot.Builder returnedItems =
            counter(
                    "stator_table_returned_items",
                    "Items of queries, scans and statements, and records of streams.");
    private final CounterSnapshot.Builder returnedBytes =
            counter(
                    "stator_table_stream_returned_bytes",
                    "The sizes of the records that GetRecords has returned.");
    private final CounterSnapshot.Builder failedConditions =
            counter(
                    "stator_table_failed_conditions",
                    "Writes of items whose condition did not hold.");
    private final CounterSnapshot.Builder conflicts =
            counter(
                    "stator_table_transaction_conflicts",
                    "Items that were refused because a transaction held them.");
    private final HistogramSnapshot.Builder durations =
            HistogramSnapshot.builder()
                    .name("stator_table_request_duration_seconds")
                    .help("The time that the router took for successful requests.");

    private TableMetrics() {}

    static void addTo(
            MetricSnapshots.Builder all,
            List<NodeStatus> nodes,
            ProcessMeter meter,
            Throttling throttling) {
        TableMetrics metrics = new TableMetrics();
        List<Reading> totals = meter.totals();
        for (Reading total : totals) {
            metrics.addUnits(total);
            metrics.addRequests(total);
        }
        Stream.of(
                        metrics.consumed,
                        metrics.throttleEvents,
                        metrics.throttledUnits,
                        metrics.requests,
                        metrics.returnedItems,
                        metrics.returnedBytes,
                        metrics.failedConditions,
                        metrics.conflicts)
                .forEach(counter -> all.metricSnapshot(counter.build()));
        all.metricSnapshot(metrics.durations.build());
        all.metricSnapshot(
                capacities(
                        gauge(
                                "stator_table_provisioned_units",
                                "The provisioned capacity, in units a second."),
                        nodes,
                        totals,
                        table -> table.settings().billing().mode() == BillingMode.PROVISIONED,
                        (of, access) -> of.throughput().provisioned().units(access)));
        all.metricSnapshot(
                capacities(
                        gauge(
                                "stator_table_limit_units",
                                "The units a second beyond which it is throttled."),
                        nodes,
                        totals,
                        table -> throttling.modeOf(table) != ThrottlingMode.OFF,
                        (of, access) ->
                                RateLimit.of(throttling, of.table(), of.throughput(), access)
                                        .unitsPerSecond()));
        all.metricSnapshot(bursts(meter));
    }

    private void addUnits(Reading total) {
        UnitCounts units = total.units();
        for (Access access : Access.values()) {
            Labels labels = labels(total.resource(), access);
            consumed.dataPoint(count(units.consumed(access), labels));
            for (Limit limit : Limit.values()) {
                if (units.throttledCalls(access, limit) > 0) {
                    Labels withReason = labels.add("reason", limit.shortWord());
                    throttleEvents.dataPoint(
                            count((double) units.throttledCalls(access, limit), withReason));
                    throttledUnits.dataPoint(
                            count(units.throttledUnits(access, limit), withReason));
                }
            }
        }
    }

    private void addRequests(Reading total) {
        if (!total.resource().index().isEmpty()) {
            return;
        }
        Labels table =
                Labels.of(
                        "account", total.resource().accountId(), "table", total.resource().table());
        failedConditions.dataPoint(count((double) total.failedConditions(), table));
        conflicts.dataPoint(count((double) total.conflicts(), table));
        total.requests()
                .forEach((operation, counts) -> {
                    Labels labels = table.add("operation", operation.wireName());
                    for (RequestOutcome outcome : RequestOutcome.values()) {
                        if (counts.requests(outcome) > 0) {
                            requests.dataPoint(
                                    count(
                                            (double) counts.requests(outcome),
                                            labels.add("outcome", word(outcome))));
                        }
                    }
                    if (counts.requests(RequestOutcome.SUCCESS) > 0) {
                        durations.dataPoint(histogram(counts, labels));
                    }
                    if (counts.returnedItems() > 0) {
                        returnedItems.dataPoint(count((double) counts.returnedItems(), labels));
                    }
                    if (operation.metering() == Metering.RECORDS) {
                        returnedBytes.dataPoint(count((double) counts.returnedBytes(), table));
                    }
                });
    }

    private static HistogramDataPointSnapshot histogram(RequestCounts counts, Labels labels) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        for (int i = 0; i < RequestCounts.BUCKETS; i++) {
            boolean isLast = i == RequestCounts.BUCKETS - 1;
            buckets.bucket(
                    isLast
                            ? Double.POSITIVE_INFINITY
                            : RequestCounts.boundNanos(i) / NANOS_PER_SECOND,
                    counts.successes(i));
        }
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(buckets.build())
                .sum(counts.successNanos() / NANOS_PER_SECOND)
                .labels(labels)
                .build();
    }

    private record Capacity(TableDescriptor table, Throughput throughput) {}

    /** If there are more resources than the bound, those that are in use come first. */
    private static GaugeSnapshot capacities(
            GaugeSnapshot.Builder gauge,
            List<NodeStatus> nodes,
            List<Reading> totals,
            Predicate<TableDescriptor> isShown,
            ToLongBiFunction<Capacity, Access> unitsOf) {
        Map<Resource, Capacity> all = new LinkedHashMap<>();
        for (NodeStatus node : nodes) {
            for (TableDescriptor table : node.tables()) {
                if (isShown.test(table)) {
                    all.put(
                            new Resource(table.accountId(), table.name(), ""),
                            new Capacity(table, table.settings().billing().throughput()));
                    for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
                        all.put(
                                new Resource(table.accountId(), table.name(), index.name()),
                                new Capacity(table, index.throughput()));
                    }
                }
            }
        }
        Set<Resource> inUse = totals.stream().map(Reading::resource).collect(Collectors.toSet());

        all.entrySet().stream()
                .sorted(Comparator.comparing(entry -> !inUse.contains(entry.getKey())))
                .limit(Readings.RESOURCES_MAX)
                .forEach(entry -> {
                    for (Access access : Access.values()) {
                        double units = (double) unitsOf.applyAsLong(entry.getValue(), access);
                        gauge.dataPoint(point(units, labels(entry.getKey(), access)));
                    }
                });
        return gauge.build();
    }

    /** Routers hear of a burst only while they have requests, so an older value is left out. */
    private static GaugeSnapshot bursts(ProcessMeter meter) {
        GaugeSnapshot.Builder gauge =
                gauge(
                        "stator_table_burst_units",
                        "The unused capacity that is left for bursts, over all routers.");
        var asked =
                new AdminRequest.DescribeConsumption(
                        Optional.empty(), Optional.empty(), MeterBook.RECENT_SECONDS_MAX);
        for (Consumption recent : meter.recent(asked).resources()) {
            Resource resource = new Resource(recent.accountId(), recent.table(), recent.index());
            for (Access access : Access.values()) {
                double units = (access == Access.READ ? recent.reads() : recent.writes()).burst();
                if (units >= 0 && !resource.equals(Resource.OTHERS)) {
                    gauge.dataPoint(point(units, labels(resource, access)));
                }
            }
        }
        return gauge.build();
    }

    private static Labels labels(Resource resource, Access access) {
        return Labels.of(
                "account",
                resource.accountId(),
                "table",
                resource.table(),
                "index",
                resource.index(),
                "access",
                word(access));
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static CounterSnapshot.Builder counter(String name, String help) {
        return CounterSnapshot.builder().name(name).help(help);
    }

    static CounterDataPointSnapshot count(double value, Labels labels) {
        return CounterDataPointSnapshot.builder().value(value).labels(labels).build();
    }
}
