package dev.stator.protocol.alarms;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Turns the conditions of one process into alarms.
 *
 * <pre>
 * pending  the condition was seen within the waiting time of its kind
 * firing   it is present and not covered, and has lasted; announced now, and again at intervals
 * ended    the condition was absent or covered for {@link #CLEAR_AFTER_MILLIS}; announced once
 * </pre>
 *
 * <p>A condition is <em>covered</em> while a more general alarm replaces it. It has <em>lasted</em>
 * if it was present and not covered for the whole waiting time. It has also lasted if one of its
 * causes was first seen without a cover that long ago, and was present for more than half of the
 * last waiting time. Covered time counts for that until the covering alarm fires, which then
 * accounts for it.
 *
 * <p>While a node restarts, the times of the causes are forgotten. So the brief faults of a rolling
 * restart do not add up.
 */
public final class AlarmRegistry {
    /** Further conditions of a kind are summed up in one alarm. */
    static final int OF_KIND_MAX = 20;

    static final int ENDED_MAX = 100;

    /** A condition that returns within this time continues its alarm. */
    static final long CLEAR_AFTER_MILLIS = 10_000;

    private static final long CRITICAL_REPEAT_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long WARNING_REPEAT_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** Further causes of one alarm are not counted until earlier ones are forgotten. */
    private static final int HISTORIES_MAX = 8 * Condition.CAUSES_MAX;

    private static final class TrackedAlarm {
        private final long waitingMillis;
        private final Map<String, CauseHistory> histories = new LinkedHashMap<>();

        /** Since when the condition is present and not covered; null while it is not. */
        private @Nullable ClockReading presentSince;

        private ClockReading seen;
        private List<String> causes = List.of();
        private String message = "";
        private boolean fires;
        private long sinceWallMillis;
        private long announcedMillis;

        /** The next alarm begins no earlier, so that it does not overlap the one that has ended. */
        private long endedWallMillis = Long.MIN_VALUE;

        TrackedAlarm(AlarmKind kind, ClockReading now) {
            waitingMillis = TimeUnit.SECONDS.toMillis(kind.holdSeconds());
            seen = now;
        }

        void add(Condition condition, long beforeMillis, ClockReading now) {
            for (String cause : condition.causes()) {
                if (histories.size() < HISTORIES_MAX || histories.containsKey(cause)) {
                    histories
                            .computeIfAbsent(cause, _ -> new CauseHistory(waitingMillis))
                            .add(condition.covers(), beforeMillis, now);
                }
            }
            if (!condition.isCovered()) {
                presentSince = Objects.requireNonNullElse(presentSince, now);
                seen = now;
                causes = condition.causes();
                message = condition.message();
            }
        }

        /** Returns the wall time since when the condition has lasted, if it has. */
        Optional<Long> lastsSince(long nowMillis) {
            if (presentSince != null && nowMillis - presentSince.millis() >= waitingMillis) {
                return Optional.of(presentSince.wallMillis());
            }
            return causes.stream()
                    .flatMap(cause -> Optional.ofNullable(histories.get(cause)).stream())
                    .flatMap(history -> history.prevailsSince(nowMillis).stream())
                    .findFirst()
                    .map(first ->
                            Math.clamp(
                                    first.wallMillis(),
                                    Math.min(endedWallMillis, seen.wallMillis()),
                                    seen.wallMillis()));
        }
    }

    private final Map<Condition.Key, TrackedAlarm> entries = new LinkedHashMap<>();
    private final Deque<Alarm> ended = new ArrayDeque<>();
    private final NodeRestarts restarts = new NodeRestarts();
    private OptionalLong updatedMillis = OptionalLong.empty();

    /**
     * Takes all conditions that hold now, covered ones too. Returns the alarms that are to be
     * announced.
     *
     * @param wallMillis dates the alarms, and decides nothing
     * @param nowMillis the reading of a monotonic clock
     */
    public List<Alarm> update(List<Condition> conditions, long wallMillis, long nowMillis) {
        ClockReading now = new ClockReading(wallMillis, nowMillis);
        List<Condition> kept = bounded(conditions);
        forgetForRestarts(kept, nowMillis);
        Set<Condition.Key> present = new LinkedHashSet<>();
        for (Condition condition : kept) {
            entries.computeIfAbsent(condition.key(), key -> new TrackedAlarm(key.kind(), now))
                    .add(condition, updatedMillis.orElse(nowMillis), now);
            if (!condition.isCovered()) {
                present.add(condition.key());
            }
        }
        updatedMillis = OptionalLong.of(nowMillis);
        List<Alarm> announced = new ArrayList<>();
        entries.forEach((key, entry) -> {
            entry.histories.values().forEach(history -> history.prune(nowMillis, this::fires));
            entry.histories.values().removeIf(CauseHistory::isEmpty);
            (present.contains(key) ? onPresent(key, entry, now) : onAbsent(key, entry, now))
                    .ifPresent(announced::add);
        });
        entries.values()
                .removeIf(entry ->
                        !entry.fires && entry.presentSince == null && entry.histories.isEmpty());
        return announced;
    }

    /** Covered conditions have a bound of their own, so that they displace no alarm. */
    private static List<Condition> bounded(List<Condition> conditions) {
        Map<AlarmKind, Integer> counts = new EnumMap<>(AlarmKind.class);
        Map<AlarmKind, Integer> covered = new EnumMap<>(AlarmKind.class);
        List<Condition> kept = new ArrayList<>();
        for (Condition condition : conditions) {
            Map<AlarmKind, Integer> own = condition.isCovered() ? covered : counts;
            if (own.merge(condition.kind(), 1, Integer::sum) <= OF_KIND_MAX) {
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

    /** NodeUnheard keeps counting, since a restart may be the first of many losses. */
    private void forgetForRestarts(List<Condition> conditions, long nowMillis) {
        restarts.update(
                conditions.stream()
                        .filter(each -> each.kind() == AlarmKind.NODE_UNREACHABLE)
                        .map(Condition::subject)
                        .toList(),
                nowMillis);
        if (restarts.isAnyInProgress(nowMillis)) {
            entries.forEach((key, entry) -> {
                if (key.kind() != AlarmKind.NODE_UNREACHABLE
                        || restarts.begins(key.subject(), nowMillis)) {
                    entry.histories.clear();
                }
            });
        }
    }

    private boolean fires(Condition.Key key) {
        TrackedAlarm entry = entries.get(key);
        return entry != null && entry.fires;
    }

    private static Optional<Alarm> onPresent(
            Condition.Key key, TrackedAlarm entry, ClockReading now) {
        if (entry.fires) {
            boolean isCritical = key.kind().severity() == AlarmKind.Severity.CRITICAL;
            long repeatMillis = isCritical ? CRITICAL_REPEAT_MILLIS : WARNING_REPEAT_MILLIS;
            if (now.millis() - entry.announcedMillis < repeatMillis) {
                return Optional.empty();
            }
        } else {
            Optional<Long> since = entry.lastsSince(now.millis());
            if (since.isEmpty()) {
                return Optional.empty();
            }
            entry.fires = true;
            entry.sinceWallMillis = since.get();
        }
        entry.announcedMillis = now.millis();
        return Optional.of(alarm(key, entry));
    }

    private Optional<Alarm> onAbsent(Condition.Key key, TrackedAlarm entry, ClockReading now) {
        entry.presentSince = null;
        if (!entry.fires || now.millis() - entry.seen.millis() < CLEAR_AFTER_MILLIS) {
            return Optional.empty();
        }
        entry.fires = false;
        entry.endedWallMillis = now.wallMillis();
        return Optional.of(end(alarm(key, entry), entry.seen.wallMillis()));
    }

    private Alarm end(Alarm alarm, long lastSeenMillis) {
        if (ended.size() == ENDED_MAX) {
            ended.removeFirst();
        }
        ended.add(alarm.endedAt(Math.max(lastSeenMillis, alarm.sinceMillis() + 1)));
        return ended.getLast();
    }

    private static Alarm alarm(Condition.Key key, TrackedAlarm entry) {
        return new Alarm(
                key.kind().title(),
                key.kind().severity(),
                key.subject(),
                entry.message,
                entry.sinceWallMillis,
                0);
    }

    /** Returns the alarms that have ended recently, and then those that fire. */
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
