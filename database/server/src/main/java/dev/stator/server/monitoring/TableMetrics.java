package dev.stator.server.monitoring;

import dev.stator.api.catalogue.Metering;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admission.RateLimit;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.throttling.Consumption;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.router.metering.MeterReading;
import dev.stator.router.metering.MeterReadings;
import dev.stator.router.metering.MeterRegistry;
import dev.stator.router.metering.MeteredResource;
import dev.stator.router.metering.OperationCounts;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.metering.UnitCounts;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.runtime.ProcessMeter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics that CloudWatch has for tables and global indexes, of this process's routers. */
final class TableMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private TableMetrics() {}

    static void addTo(
            Scrape all,
            Collection<TableDescriptor> tables,
            List<MeterReading> totals,
            ProcessMeter meter,
            Throttling throttling) {
        for (MeterReading total : totals) {
            addUnits(all, total);
            addRequests(all, total);
        }
        capacities(
                        tables,
                        totals,
                        table -> table.settings().billing().mode() == BillingMode.PROVISIONED)
                .forEach(of ->
                        add(
                                all,
                                Metric.TABLE_PROVISIONED_UNITS,
                                of.resource(),
                                of.throughput().provisioned()::units));
        capacities(tables, totals, table -> throttling.modeOf(table) != ThrottlingMode.OFF)
                .forEach(of ->
                        add(
                                all,
                                Metric.TABLE_LIMIT_UNITS,
                                of.resource(),
                                access -> of.limit(throttling, access)));
        addBursts(all, meter);
    }

    private static void add(
            Scrape all, Metric metric, MeteredResource resource, ToDoubleFunction<Access> units) {
        for (Access access : Access.values()) {
            all.add(metric, units.applyAsDouble(access), labels(resource, access));
        }
    }

    private static void addUnits(Scrape all, MeterReading total) {
        UnitCounts units = total.units();
        MeteredResource of = total.resource();
        add(all, Metric.TABLE_CONSUMED_UNITS, of, units::consumed);
        for (Access access : Access.values()) {
            for (Limit limit : Limit.values()) {
                long calls = units.throttledCalls(access, limit);
                if (calls > 0) {
                    String[] labels = {
                        of.accountId(),
                        of.table(),
                        of.index(),
                        Scrape.word(access),
                        limit.shortWord()
                    };
                    all.add(Metric.TABLE_THROTTLE_EVENTS, calls, labels);
                    all.add(
                            Metric.TABLE_THROTTLED_UNITS,
                            units.throttledUnits(access, limit),
                            labels);
                }
            }
        }
    }

    private static void addRequests(Scrape all, MeterReading total) {
        if (!total.resource().index().isEmpty()) {
            return;
        }
        String account = total.resource().accountId();
        String table = total.resource().table();
        all.add(Metric.TABLE_FAILED_CONDITIONS, total.failedConditions(), account, table);
        all.add(Metric.TABLE_TRANSACTION_CONFLICTS, total.conflicts(), account, table);
        total.requests()
                .forEach((operation, counts) -> {
                    addOperation(all, counts, account, table, operation.wireName());
                    if (operation.metering() == Metering.RECORDS) {
                        all.add(
                                Metric.TABLE_STREAM_RETURNED_BYTES,
                                counts.returnedBytes(),
                                account,
                                table);
                    }
                });
    }

    private static void addOperation(
            Scrape all, OperationCounts counts, String account, String table, String operation) {
        for (RequestOutcome outcome : RequestOutcome.values()) {
            long count = counts.requests(outcome);
            if (count > 0) {
                all.add(
                        Metric.TABLE_REQUESTS,
                        count,
                        account,
                        table,
                        operation,
                        Scrape.word(outcome));
            }
        }
        String[] labels = {account, table, operation};
        if (counts.requests(RequestOutcome.SUCCESS) > 0) {
            double seconds = counts.successNanos() / NANOS_PER_SECOND;
            all.addHistogram(
                    Metric.TABLE_REQUEST_DURATION_SECONDS, buckets(counts), seconds, labels);
        }
        if (counts.returnedItems() > 0) {
            all.add(Metric.TABLE_RETURNED_ITEMS, counts.returnedItems(), labels);
        }
    }

    private static ClassicHistogramBuckets buckets(OperationCounts counts) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        for (int i = 0; i < OperationCounts.BUCKETS; i++) {
            boolean isLast = i == OperationCounts.BUCKETS - 1;
            buckets.bucket(
                    isLast
                            ? Double.POSITIVE_INFINITY
                            : OperationCounts.boundNanos(i) / NANOS_PER_SECOND,
                    counts.successes(i));
        }
        return buckets.build();
    }

    private record Capacity(TableDescriptor table, String index, Throughput throughput) {
        MeteredResource resource() {
            return new MeteredResource(table.accountId(), table.name(), index);
        }

        long limit(Throttling throttling, Access access) {
            return RateLimit.of(throttling, table, throughput, access).unitsPerSecond();
        }
    }

    /**
     * Returns the capacities of a bounded number of tables and indexes. Those in use come first.
     */
    private static Stream<Capacity> capacities(
            Collection<TableDescriptor> tables,
            List<MeterReading> totals,
            Predicate<TableDescriptor> isShown) {
        Map<MeteredResource, Capacity> all = new LinkedHashMap<>();
        Consumer<Capacity> keep = capacity -> all.put(capacity.resource(), capacity);
        for (TableDescriptor table : tables) {
            if (isShown.test(table)) {
                keep.accept(new Capacity(table, "", table.settings().billing().throughput()));
                for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
                    keep.accept(new Capacity(table, index.name(), index.throughput()));
                }
            }
        }
        Set<MeteredResource> inUse =
                totals.stream().map(MeterReading::resource).collect(Collectors.toSet());
        return all.values().stream()
                .sorted(Comparator.comparing(capacity -> !inUse.contains(capacity.resource())))
                .limit(MeterReadings.RESOURCES_MAX);
    }

    /**
     * Adds the remaining burst capacity. Routers learn it only while they have requests, so older
     * values are omitted.
     */
    private static void addBursts(Scrape all, ProcessMeter meter) {
        var asked =
                new AdminRequest.DescribeConsumption(
                        Optional.empty(), Optional.empty(), MeterRegistry.RECENT_SECONDS_MAX);
        for (Consumption recent : meter.recent(asked).resources()) {
            MeteredResource resource =
                    new MeteredResource(recent.accountId(), recent.table(), recent.index());
            for (Access access : Access.values()) {
                double units = (access == Access.READ ? recent.reads() : recent.writes()).burst();
                if (units >= 0 && !resource.equals(MeteredResource.OTHERS)) {
                    all.add(Metric.TABLE_BURST_UNITS, units, labels(resource, access));
                }
            }
        }
    }

    private static String[] labels(MeteredResource resource, Access access) {
        return new String[] {
            resource.accountId(), resource.table(), resource.index(), Scrape.word(access)
        };
    }
}
