package dev.stator.simulator.recovery;

import dev.stator.model.Item;
import dev.stator.model.history.WorkloadItems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a client has written to one table, in true time. It knows none of the cluster's timestamps.
 */
final class WriteLog {
    /** A timestamp may be raised above that of an earlier write in the same millisecond. */
    private static final long PRECISION_MILLIS = 2;

    private static final long NEVER = Long.MAX_VALUE;

    /** A put or a delete. Without an acknowledgement it may take effect at any later time. */
    static final class LoggedWrite {
        private final Optional<Item> item;
        private final long calledMillis;
        private long acknowledgedMillis = NEVER;

        private LoggedWrite(Optional<Item> item, long calledMillis) {
            this.item = item;
            this.calledMillis = calledMillis;
        }

        void acknowledged(long millis) {
            acknowledgedMillis = millis;
        }

        @Override
        public String toString() {
            return "%s, called at %d".formatted(describe(item), calledMillis);
        }
    }

    private final SortedMap<String, List<LoggedWrite>> writes = new TreeMap<>();

    /** The intervals in which all clocks were wrong unnoticed, as a map from start to end. */
    private final NavigableMap<Long, Long> unnoticed = new TreeMap<>();

    /**
     * @param first the items that the table begins with, by key
     */
    WriteLog(Map<String, Item> first) {
        first.forEach((key, item) -> called(key, Optional.of(item), 0).acknowledged(0));
    }

    WriteLog copy() {
        WriteLog copy = new WriteLog(Map.of());
        writes.forEach((key, calls) -> copy.writes.put(key, new ArrayList<>(calls)));
        copy.unnoticed.putAll(unnoticed);
        return copy;
    }

    /** Allows a copy of a time in this interval to have any state of the interval. */
    void excuse(long fromMillis, long toMillis) {
        unnoticed.merge(fromMillis, toMillis, Math::max);
    }

    static String keyOf(Item item) {
        return WorkloadItems.key("", item).partition();
    }

    /**
     * @param item empty for a delete
     */
    LoggedWrite called(String key, Optional<Item> item, long millis) {
        LoggedWrite write = new LoggedWrite(item, millis);
        writes.computeIfAbsent(key, _ -> new ArrayList<>()).add(write);
        return write;
    }

    void refused(String key, LoggedWrite write) {
        Objects.requireNonNull(writes.get(key)).remove(write);
    }

    /**
     * Describes the first wrong key of a copy. It must have every write that was acknowledged
     * before one time, and none that was called after another.
     */
    Optional<String> difference(Map<String, Item> copy, long fromMillis, long toMillis) {
        Set<String> keys = new TreeSet<>(writes.keySet());
        keys.addAll(copy.keySet());
        for (String key : keys) {
            Optional<Item> found = Optional.ofNullable(copy.get(key));
            List<LoggedWrite> calls = writes.getOrDefault(key, List.of());
            Optional<LoggedWrite> due =
                    calls.reversed().stream()
                            .filter(write ->
                                    write.acknowledgedMillis < fromMillis - PRECISION_MILLIS)
                            .findFirst();
            long dueMillis = due.map(write -> write.calledMillis).orElse(0L);
            boolean isExplained =
                    (due.isEmpty() && found.isEmpty())
                            || calls.stream()
                                    .anyMatch(write ->
                                            write.item.equals(found)
                                                    && write.calledMillis <= toMillis
                                                    && write.acknowledgedMillis >= dueMillis);
            if (!isExplained) {
                return Optional.of(
                        "%s has %s; the last write that was acknowledged by %d left %s"
                                .formatted(
                                        key,
                                        describe(found),
                                        fromMillis,
                                        due.map(LoggedWrite::toString).orElse("no item")));
            }
        }
        return Optional.empty();
    }

    /**
     * Like {@link #difference}, but widens the times by the intervals in which clocks were wrong.
     */
    Optional<String> differenceAt(Map<String, Item> copy, long fromMillis, long toMillis) {
        long from = fromMillis;
        long to = toMillis;
        for (Map.Entry<Long, Long> time : unnoticed.entrySet()) {
            if (time.getKey() <= toMillis && fromMillis <= time.getValue()) {
                from = Math.min(from, time.getKey());
                to = Math.max(to, time.getValue());
            }
        }
        return difference(copy, from, to);
    }

    private static String describe(Optional<Item> item) {
        return item.map(put -> "the item of write " + WorkloadItems.writeId(put)).orElse("no item");
    }
}
