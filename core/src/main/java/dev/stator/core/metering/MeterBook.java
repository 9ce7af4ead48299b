package dev.stator.core.metering;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Adds up the readings of all routers of a process: since its start for the metrics, and in windows
 * of the last minute for operators. Windows follow the wall clock, so that those of all processes
 * cover the same time.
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

    private record Total(Reading counts, long usedAtMillis) {}

    /** The one that was idle longest comes first. */
    private final SequencedMap<Resource, Total> totals = new LinkedHashMap<>();

    private final Reading others = new Reading(Resource.OTHERS);
    private boolean hasOthers;

    /** By their numbers since 1970. */
    private final NavigableMap<Long, Readings> windows = new TreeMap<>();

    public void add(List<Reading> readings, long wallMillis) {
        long window = wallMillis / WINDOW_MILLIS;
        windows.keySet().removeIf(number -> number < window - WINDOWS || number > window);
        for (Reading reading : readings) {
            if (reading.resource().isOfProbes()) {
                continue;
            }
            windows.computeIfAbsent(window, _ -> new Readings()).add(reading);
            totalOf(reading.resource(), wallMillis).addCounts(reading);
        }
    }

    private Reading totalOf(Resource resource, long wallMillis) {
        Total known = totals.get(resource);
        if (resource.equals(Resource.OTHERS) || (known == null && !findsPlace(wallMillis))) {
            hasOthers = true;
            return others;
        }
        Reading counts = known == null ? new Reading(resource) : known.counts();
        totals.putLast(resource, new Total(counts, wallMillis));
        return counts;
    }

    private boolean findsPlace(long wallMillis) {
        if (totals.size() >= Readings.RESOURCES_MAX
                && wallMillis - totals.firstEntry().getValue().usedAtMillis() >= IDLE_MILLIS) {
            totals.pollFirstEntry();
        }
        return totals.size() < Readings.RESOURCES_MAX;
    }

    /** Returns a copy of all counts, without keys. */
    public List<Reading> totals() {
        List<Reading> copies = new ArrayList<>();
        totals.values().forEach(total -> copies.add(copyOf(total.counts())));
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

    private static boolean isAsked(Resource resource, AdminRequest.DescribeConsumption asked) {
        return asked.accountId().map(resource.accountId()::equals).orElse(true)
                && asked.tableName().map(resource.table()::equals).orElse(true);
    }
}
