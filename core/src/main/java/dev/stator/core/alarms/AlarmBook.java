package dev.stator.core.alarms;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Turns the conditions of one process into alarms.
 *
 * <pre>
 * pending  the condition holds, and has not held for the time of its kind; forgotten once it is gone
 * firing   it has held for that time; announced now, and again at intervals
 * ended    the condition was absent for {@link #CALM_MILLIS}; announced once
 * </pre>
 */
public final class AlarmBook {
    /** Further conditions of a kind are summed up in one alarm. */
    static final int OF_KIND_MAX = 20;

    static final int ENDED_MAX = 100;

    /** A condition that returns within this time continues its alarm. */
    static final long CALM_MILLIS = 10_000;

    private static final long CRITICAL_REPEAT_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long WARNING_REPEAT_MILLIS = TimeUnit.HOURS.toMillis(1);

    private record Key(AlarmKind kind, String subject) {}

    private static final class Entry {
        private final long sinceWallMillis;
        private final long sinceMillis;
        private String message = "";
        private long seenWallMillis;
        private long seenMillis;
        private boolean fires;
        private long announcedMillis;

        Entry(long sinceWallMillis, long sinceMillis) {
            this.sinceWallMillis = sinceWallMillis;
            this.sinceMillis = sinceMillis;
        }
    }

    private final Map<Key, Entry> entries = new LinkedHashMap<>();
    private final Deque<Alarm> ended = new ArrayDeque<>();

    /**
     * Takes all conditions that hold now. Returns the alarms that are to be announced.
     *
     * @param wallMillis dates the alarms, and decides nothing
     * @param nowMillis the reading of a monotonic clock
     */
    public List<Alarm> update(List<Condition> conditions, long wallMillis, long nowMillis) {
        for (Condition condition : bounded(conditions)) {
            Entry entry =
                    entries.computeIfAbsent(
                            new Key(condition.kind(), condition.subject()),
                            _ -> new Entry(wallMillis, nowMillis));
            entry.message = condition.message();
            entry.seenMillis = nowMillis;
            entry.seenWallMillis = wallMillis;
        }
        List<Alarm> announced = new ArrayList<>();
        for (Map.Entry<Key, Entry> each : new LinkedHashMap<>(entries).entrySet()) {
            Key key = each.getKey();
            Entry entry = each.getValue();
            if (entry.seenMillis == nowMillis) {
                if (isDue(key.kind, entry, nowMillis)) {
                    entry.fires = true;
                    entry.announcedMillis = nowMillis;
                    announced.add(alarm(key, entry));
                }
            } else if (!entry.fires) {
                entries.remove(key);
            } else if (nowMillis - entry.seenMillis >= CALM_MILLIS) {
                entries.remove(key);
                announced.add(end(alarm(key, entry), entry.seenWallMillis));
            }
        }
        return announced;
    }

    private static List<Condition> bounded(List<Condition> conditions) {
        Map<AlarmKind, Integer> counts = new EnumMap<>(AlarmKind.class);
        List<Condition> kept = new ArrayList<>();
        for (Condition condition : conditions) {
            if (counts.merge(condition.kind(), 1, Integer::sum) <= OF_KIND_MAX) {
                kept.add(condition);
            }
        }
        counts.forEach((kind, count) -> {
            if (count > OF_KIND_MAX) {
                String message = "%d more are in the same state".formatted(count - OF_KIND_MAX);
                kept.add(new Condition(kind, "others", message));
            }
        });
        return kept;
    }

    private static boolean isDue(AlarmKind kind, Entry entry, long nowMillis) {
        if (!entry.fires) {
            return nowMillis - entry.sinceMillis >= TimeUnit.SECONDS.toMillis(kind.holdSeconds());
        }
        boolean isCritical = kind.severity() == AlarmKind.Severity.CRITICAL;
        return nowMillis - entry.announcedMillis
                >= (isCritical ? CRITICAL_REPEAT_MILLIS : WARNING_REPEAT_MILLIS);
    }

    private Alarm end(Alarm alarm, long lastSeenMillis) {
        if (ended.size() == ENDED_MAX) {
            ended.removeFirst();
        }
        ended.add(alarm.endedAt(Math.max(lastSeenMillis, alarm.sinceMillis() + 1)));
        return ended.getLast();
    }

    private static Alarm alarm(Key key, Entry entry) {
        return new Alarm(
                key.kind.title(),
                key.kind.severity(),
                key.subject,
                entry.message,
                entry.sinceWallMillis,
                0);
    }

    /** Returns the alarms that have ended lately, and then those that fire. */
    public List<Alarm> all() {
        List<Alarm> all = new ArrayList<>(ended);
        entries.forEach((key, entry) -> {
            if (entry.fires) {
                all.add(alarm(key, entry));
            }
        });
        return List.copyOf(all);
    }
}
