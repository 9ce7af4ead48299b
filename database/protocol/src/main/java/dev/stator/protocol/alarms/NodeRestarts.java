package dev.stator.protocol.alarms;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Distinguishes a restarting node from a flapping one. A node counts as restarting if it has no
 * other recent downtime, and has been unreachable for less than the waiting time of NodeUnheard.
 */
final class NodeRestarts {
    /** A node that is unreachable again within this time is flapping. */
    private static final long RECENT_MILLIS = 90_000;

    /**
     * Downtimes that begin this soon after the start are not remembered, because a new process
     * reaches no node at first.
     */
    private static final long START_MILLIS = 10_000;

    private static final long RESTART_MILLIS_MAX =
            TimeUnit.SECONDS.toMillis(AlarmKind.NODE_UNREACHABLE.holdSeconds());

    private record Downtime(long sinceMillis, boolean isFirst) {}

    private final Map<String, Downtime> downtimes = new LinkedHashMap<>();
    private final Map<String, Long> lastUnreachableMillis = new LinkedHashMap<>();
    private OptionalLong startMillis = OptionalLong.empty();

    /** Takes the names of all nodes that are unreachable now. */
    void update(List<String> unreachable, long nowMillis) {
        startMillis = OptionalLong.of(startMillis.orElse(nowMillis));
        downtimes.keySet().retainAll(unreachable);
        lastUnreachableMillis.values().removeIf(millis -> nowMillis - millis > RECENT_MILLIS);
        for (String node : unreachable) {
            Downtime downtime =
                    downtimes.computeIfAbsent(
                            node,
                            _ -> new Downtime(nowMillis, !lastUnreachableMillis.containsKey(node)));
            if (downtime.sinceMillis - startMillis.getAsLong() >= START_MILLIS) {
                lastUnreachableMillis.put(node, nowMillis);
            }
        }
    }

    boolean isAnyInProgress(long nowMillis) {
        return downtimes.values().stream()
                .anyMatch(
                        each -> each.isFirst && nowMillis - each.sinceMillis < RESTART_MILLIS_MAX);
    }

    /** Returns whether the restart of a node has begun with the latest update. */
    boolean begins(String node, long nowMillis) {
        return new Downtime(nowMillis, true).equals(downtimes.get(node));
    }
}
