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
public final class MeterBook {
    public static final int WINDOW_SECONDS = 10;
    public static final int RECENT_SECONDS_MAX = 60;

    /** A process tells more keys than anybody is shown, so that the sums have small errors. */
    private static final int KEYS_TOLD = 40;

    /** When all places are taken, a resource that was idle for so long gives up its place. */
    static final long IDLE_MILLIS = 600_000;

    private static final long WINDOW_MILLIS = WINDOW_SECONDS * 1_000L;
    private static final int WINDOWS = RECENT_SECONDS_MAX / WINDOW_SECONDS;

    /** Of the four metrics of a resource. */
    static final int HISTORY_BYTES = 10 << 10;

    private record Used<T>(T value, long atMillis) {}

    /** The one that was idle longest comes first. */
    private final SequencedMap<Resource, Used<Reading>> totals = new LinkedHashMap<>();

    /** In the same order. A small heap has places for fewer of them. */
    private final SequencedMap<Resource, Used<MetricHistory>> histories = new LinkedHashMap<>();

    private final int historiesMax;

    private final Reading others = new Reading(Resource.OTHERS);
    private boolean hasOthers;

    /** By their numbers since 1970. */
    private final NavigableMap<Long, Readings> windows = new TreeMap<>();

    /**
     * @param historyBytes bounds the histories of all resources
     */
    public MeterBook(long historyBytes) {
        historiesMax = Math.clamp(historyBytes / HISTORY_BYTES, 1, Readings.RESOURCES_MAX);
    }

    public void add(List<Reading> readings, long wallMillis) {
        long window = wallMillis / WINDOW_MILLIS;
        windows.keySet().removeIf(number -> number < window - WINDOWS || number > window);
        for (Reading reading : readings) {
            if (reading.resource().isOfProbes()) {
                continue;
            }
            windows.computeIfAbsent(window, _ -> new Readings()).add(reading);
            totalOf(reading.resource(), wallMillis).addCounts(reading);
            if (findsPlace(reading.resource(), histories, historiesMax, wallMillis)) {
                Used<MetricHistory> known = histories.get(reading.resource());
                MetricHistory history = known == null ? new MetricHistory() : known.value();
                histories.putLast(reading.resource(), new Used<>(history, wallMillis));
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

    private Reading totalOf(Resource resource, long wallMillis) {
        if (!findsPlace(resource, totals, Readings.RESOURCES_MAX, wallMillis)) {
            hasOthers = true;
            return others;
        }
        Used<Reading> known = totals.get(resource);
        Reading counts = known == null ? new Reading(resource) : known.value();
        totals.putLast(resource, new Used<>(counts, wallMillis));
        return counts;
    }

    private static <T> boolean findsPlace(
            Resource resource,
            SequencedMap<Resource, Used<T>> places,
            int placesMax,
            long wallMillis) {
        if (resource.equals(Resource.OTHERS)) {
            return false;
        }
        if (places.containsKey(resource)) {
            return true;
        }
        if (places.size() >= placesMax
                && wallMillis - places.firstEntry().getValue().atMillis() >= IDLE_MILLIS) {
            places.pollFirstEntry();
        }
        return places.size() < placesMax;
    }

    /** Returns a copy of all counts, without keys. */
    public List<Reading> totals() {
        List<Reading> copies = new ArrayList<>();
        totals.values().forEach(total -> copies.add(copyOf(total.value())));
        if (hasOthers) {
            copies.add(copyOf(others));
        }
        return copies;
    }

    private static Reading copyOf(Reading counts) {
        Reading copy = new Reading(counts.resource());
        copy.addCounts(counts);
        return copy;
    }

    /**
     * Answers a router. The counts cover the asked time, and the present window besides.
     *
     * @param process see {@link AdminResponse.Consumed}
     */
    public AdminResponse.Consumed recent(
            AdminRequest.DescribeConsumption asked, long process, long wallMillis) {
        long last = wallMillis / WINDOW_MILLIS;
        long first = last - Math.clamp(Math.ceilDiv(asked.seconds(), WINDOW_SECONDS), 1, WINDOWS);
        Readings sum = new Readings();
        for (Readings window : windows.subMap(first, true, last, true).values()) {
            window.all().stream()
                    .filter(reading -> isAsked(reading.resource(), asked))
                    .forEach(sum::add);
        }
        return new AdminResponse.Consumed(
                process, (int) (wallMillis - first * WINDOW_MILLIS), sum.ranked(KEYS_TOLD));
    }

    /** Returns the consumed units and the throttle events of a table and its global indexes. */
    public List<MetricSeries> history(MonitorCall.DescribeTableMetrics asked, long wallMillis) {
        Resolution resolution = Resolution.reaching(asked.seconds());
        List<MetricSeries> all = new ArrayList<>();
        histories.forEach((resource, history) -> {
            if (resource.accountId().equals(asked.account())
                    && resource.table().equals(asked.table())) {
                all.addAll(history.value().sums(resolution, wallMillis / 1_000, resource.index()));
            }
        });
        return all;
    }

    /** Returns whether all places are taken, so that the history of a resource may be missing. */
    public boolean isFull() {
        return histories.size() >= historiesMax;
    }

    private static boolean isAsked(Resource resource, AdminRequest.DescribeConsumption asked) {
        return asked.accountId().map(resource.accountId()::equals).orElse(true)
                && asked.tableName().map(resource.table()::equals).orElse(true);
    }
}
