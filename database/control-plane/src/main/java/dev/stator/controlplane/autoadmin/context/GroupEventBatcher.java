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
final class GroupEventBatcher<C> {
    /** The period is long enough for a node that has died to count as down. */
    static final long BATCH_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The batches by cause, the oldest first. */
    private final SequencedMap<C, Batch<C>> batches = new LinkedHashMap<>();

    record Batch<C>(C cause, long sinceNanos, Set<GroupId> groups) {}

    void add(C cause, GroupId group, long nowNanos) {
        batches.computeIfAbsent(cause, _ -> new Batch<>(cause, nowNanos, new TreeSet<>()))
                .groups()
                .add(group);
    }

    /** Removes and returns all batches. */
    List<Batch<C>> takeAll() {
        List<Batch<C>> all = List.copyOf(batches.values());
        batches.clear();
        return all;
    }

    /** Removes and returns the batches whose period is over. */
    List<Batch<C>> takeDue(long nowNanos) {
        List<Batch<C>> due = new ArrayList<>();
        while (!batches.isEmpty()
                && nowNanos - batches.firstEntry().getValue().sinceNanos() >= BATCH_NANOS) {
            due.add(batches.pollFirstEntry().getValue());
        }
        return due;
    }
}
