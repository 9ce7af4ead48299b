package dev.stator.controlplane.autoadmin.context;

import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Collects for a few seconds the groups that one cause affects, so that they share one event. */
final class GatheredGroups<C> {
    /** The period is long enough for a node that has died to count as away. */
    static final long GATHERED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The collections by cause, the oldest first. */
    private final SequencedMap<C, Gathered<C>> gathered = new LinkedHashMap<>();

    record Gathered<C>(C cause, long sinceNanos, Set<GroupId> groups) {}

    void add(C cause, GroupId group, long nowNanos) {
        gathered.computeIfAbsent(cause, _ -> new Gathered<>(cause, nowNanos, new TreeSet<>()))
                .groups()
                .add(group);
    }

    /** Removes and returns all collections. */
    List<Gathered<C>> takeAll() {
        List<Gathered<C>> all = List.copyOf(gathered.values());
        gathered.clear();
        return all;
    }

    /** Removes and returns the collections whose period is over. */
    List<Gathered<C>> takeDue(long nowNanos) {
        List<Gathered<C>> due = new ArrayList<>();
        while (!gathered.isEmpty()
                && nowNanos - gathered.firstEntry().getValue().sinceNanos() >= GATHERED_NANOS) {
            due.add(gathered.pollFirstEntry().getValue());
        }
        return due;
    }
}
