package dev.stator.router.metering;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.MetricSeries;
import dev.stator.router.metering.MetricHistory.Resolution;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Adds up the readings of all routers of a process: since its start for the metrics, in windows of
 * the last minute for operators, and over the last day for plots. Windows follow the wall clock, so
 * that those of all processes cover the same time.
 */
public final class MeterRegistry {
    public static final int WINDOW_SECONDS = 10;
    public static final int RECENT_SECONDS_MAX = 60;

    /**
     * A process reports more keys than operators are shown, so that the sums over processes have
     * small errors.
     */
    private static final int KEYS_REPORTED = 40;

    /** When all slots are taken, a resource that has been idle for this long is evicted. */
    static final long IDLE_MILLIS = 600_000;

    private static final long WINDOW_MILLIS = WINDOW_SECONDS * 1_000L;
    private static final int WINDOWS = RECENT_SECONDS_MAX / WINDOW_SECONDS;

    /** The memory that the four metrics of one resource take. */
    static final int HISTORY_BYTES = 10 << 10;

    private record LastUsed<T>(T value, long atMillis) {}

    /** In LRU order. */
    private final SequencedMap<MeteredResource, LastUsed<MeterReading>> totals =
            new LinkedHashMap<>();

    /** In LRU order. With a small heap, it holds fewer resources than the totals do. */
    private final SequencedMap<MeteredResource, LastUsed<MetricHistory>> histories =
            new LinkedHashMap<>();

    private final int historiesMax;

    private final MeterReading others = new MeterReading(MeteredResource.OTHERS);
    private boolean hasOthers;

    /** Keyed by window number, counted from 1970. */
    private final NavigableMap<Long, MeterReadings> windows = new TreeMap<>();

    /**
     * @param historyBytes bounds the histories of all resources
     */
    public MeterRegistry(long historyBytes) {
        historiesMax = Math.clamp(historyBytes / HISTORY_BYTES, 1, MeterReadings.RESOURCES_MAX);
    }

    public void add(List<MeterReading> readings, long wallMillis) {
        long window = wallMillis / WINDOW_MILLIS;
        windows.keySet().removeIf(number -> number < window - WINDOWS || number > window);
        for (MeterReading reading : readings) {
            if (reading.resource().isOfProbes()) {
                continue;
            }
            windows.computeIfAbsent(window, _ -> new MeterReadings()).add(reading);
            totalOf(reading.resource(), wallMillis).addCounts(reading);
            if (findSlot(reading.resource(), histories, historiesMax, wallMillis)) {
                LastUsed<MetricHistory> known = histories.get(reading.resource());
                MetricHistory history = known == null ? new MetricHistory() : known.value();
                histories.putLast(reading.resource(), new LastUsed<>(history, wallMillis));
                record(reading.units(), history, wallMillis / 1_000);
            }
        }
    }

    /** The names are those of CloudWatch. */
    private static void record(UnitCounts units, MetricHistory history, long second) {
        for (Access access : Access.values()) {
            boolean isRead = access == Access.READ;
            if (units.consumed(access) > 0) {
                String name = isRead ? "ConsumedReadCapacityUnits" : "ConsumedWriteCapacityUnits";
                history.add(name, second, units.consumed(access));
            }
            long events = units.throttledCalls(access);
            if (events > 0) {
                history.add(
                        isRead ? "ReadThrottleEvents" : "WriteThrottleEvents",
                        second,
                        (double) events);
            }
        }
    }

    private MeterReading totalOf(MeteredResource resource, long wallMillis) {
        if (!findSlot(resource, totals, MeterReadings.RESOURCES_MAX, wallMillis)) {
            hasOthers = true;
            return others;
        }
        LastUsed<MeterReading> known = totals.get(resource);
        MeterReading counts = known == null ? new MeterReading(resource) : known.value();
        totals.putLast(resource, new LastUsed<>(counts, wallMillis));
        return counts;
    }

    private static <T> boolean findSlot(
            MeteredResource resource,
            SequencedMap<MeteredResource, LastUsed<T>> slots,
            int slotsMax,
            long wallMillis) {
        if (resource.equals(MeteredResource.OTHERS)) {
            return false;
        }
        if (slots.containsKey(resource)) {
            return true;
        }
        if (slots.size() >= slotsMax
                && wallMillis - slots.firstEntry().getValue().atMillis() >= IDLE_MILLIS) {
            slots.pollFirstEntry();
        }
        return slots.size() < slotsMax;
    }

    /** Returns a copy of all counts, without keys. */
    public List<MeterReading> totals() {
        List<MeterReading> copies = new ArrayList<>();
        totals.values().forEach(total -> copies.add(copyOf(total.value())));
        if (hasOthers) {
            copies.add(copyOf(others));
        }
        return copies;
    }

    private static MeterReading copyOf(MeterReading counts) {
        MeterReading copy = new MeterReading(counts.resource());
        copy.addCounts(counts);
        return copy;
    }

    /**
     * Answers a router. The counts cover the requested time plus the current window.
     *
     * @param process see {@link AdminResponse.Consumed}
     */
    public AdminResponse.Consumed recent(
            AdminRequest.DescribeConsumption requested, long process, long wallMillis) {
        long last = wallMillis / WINDOW_MILLIS;
        long first =
                last - Math.clamp(Math.ceilDiv(requested.seconds(), WINDOW_SECONDS), 1, WINDOWS);
        MeterReadings sum = new MeterReadings();
        for (MeterReadings window : windows.subMap(first, true, last, true).values()) {
            window.all().stream()
                    .filter(reading -> matches(reading.resource(), requested))
                    .forEach(sum::add);
        }
        return new AdminResponse.Consumed(
                process, (int) (wallMillis - first * WINDOW_MILLIS), sum.ranked(KEYS_REPORTED));
    }

    /** Returns the consumed units and the throttle events of a table and its global indexes. */
    public List<MetricSeries> history(MonitorCall.DescribeTableMetrics requested, long wallMillis) {
        Resolution resolution = Resolution.reaching(requested.seconds());
        List<MetricSeries> all = new ArrayList<>();
        histories.forEach((resource, history) -> {
            if (resource.accountId().equals(requested.account())
                    && resource.table().equals(requested.table())) {
                all.addAll(history.value().sums(resolution, wallMillis / 1_000, resource.index()));
            }
        });
        return all;
    }

    /** Returns whether all slots are taken, so that the history of a resource may be missing. */
    public boolean isFull() {
        return histories.size() >= historiesMax;
    }

    private static boolean matches(
            MeteredResource resource, AdminRequest.DescribeConsumption requested) {
        return requested.accountId().map(resource.accountId()::equals).orElse(true)
                && requested.tableName().map(resource.table()::equals).orElse(true);
    }
}
