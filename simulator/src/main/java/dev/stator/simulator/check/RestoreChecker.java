package dev.stator.simulator.check;

import dev.stator.model.Item;
import dev.stator.model.history.History;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks copies of tables as of a point in time: restored tables, and reads of the archive. They
 * are checked when the history has ended, so that a change which was committed after a copy was
 * made, with an earlier timestamp, counts too.
 *
 * <ul>
 *   <li>Each key has the last committed change with a timestamp up to that time. An entry with a
 *       time record counts from that record's time.
 *   <li>By the clients' own history, a restored table has every write that was acknowledged before
 *       that time, and none that was called after it.
 *   <li>The accounts of transactions add up to zero, so no transfer is there in part.
 *   <li>A backup has every write that was acknowledged before its call, whatever the clocks say.
 * </ul>
 */
public final class RestoreChecker {

    private record TableCopy(
            String what, TableId table, long micros, Map<PlacementKey, Integer> hashes) {}

    /**
     * @param writes for each item, the number of the call that made it
     */
    private record RestoredTable(String what, String table, Map<ItemKey, Long> writes) {}

    /** A restored table, and the true time that it stands for. */
    private record RestoredBackup(RestoredTable table, long nanos) {}

    /**
     * The point in time of a restore.
     *
     * @param calledNanos when the restore was called. A clock that is ahead offers later times
     * @param isOfBackup whether the cluster has chosen the point in time, by its timestamps
     */
    public record RestoreTime(long millis, long calledNanos, boolean isOfBackup) {}

    private record TimedRestore(RestoredTable table, long nanos, RestoreTime time) {}

    private final Simulation simulation;
    private final Violations violations;
    private final History history;
    private final ItemVersions versions = new ItemVersions();
    private final List<TableCopy> copies = new ArrayList<>();
    private final List<TimedRestore> restored = new ArrayList<>();
    private final List<RestoredBackup> backups = new ArrayList<>();
    private final List<String> torn = new ArrayList<>();
    private boolean isOn;

    RestoreChecker(Simulation simulation, Violations violations, History history) {
        this.simulation = simulation;
        this.violations = violations;
        this.history = history;
    }

    /** Begins to keep all versions of items. No node may have started yet. */
    public void turnOn() {
        isOn = true;
    }

    /** Returns the monitors of the entries that a shard logs. */
    List<ShardMonitor> monitors() {
        return isOn ? List.of(versions) : List.of();
    }

    void committed(StoreBatch batch) {
        if (isOn) {
            versions.committed(batch);
        }
    }

    /**
     * Records a table as read from the archive.
     *
     * @param hashes the hash of each item
     */
    void read(TableId table, long micros, Map<PlacementKey, Integer> hashes) {
        copies.add(
                new TableCopy(
                        "the archive of %s at %d".formatted(table, micros), table, micros, hashes));
    }

    /**
     * Takes the items of a restored table.
     *
     * @param accounts sets of items whose counts always add up to zero
     */
    public void restored(
            TableDescriptor source,
            RestoreTime time,
            List<Item> items,
            List<List<ItemKey>> accounts) {
        long atMillis = time.millis();
        String what = "the restore of %s to %d".formatted(source.name(), atMillis);
        Map<PlacementKey, Integer> hashes = new HashMap<>();
        Map<ItemKey, Long> counts = new HashMap<>();
        for (Item item : items) {
            hashes.put(source.key().placementKey(item), item.hashCode());
            ItemKey key = WorkloadItems.key(source.name(), item);

            counts.put(key, WorkloadItems.image(item).count().orElse(0));
        }
        long agoMillis = WallClock.trueMillis(simulation) - atMillis;
        long atNanos = simulation.nowNanos() - TimeUnit.MILLISECONDS.toNanos(agoMillis);
        boolean mayHaveLaterWrites = isOfSlowClocks(atNanos) && !time.isOfBackup();
        for (List<ItemKey> keys : accounts) {
            if (!mayHaveLaterWrites
                    && keys.stream().mapToLong(key -> counts.getOrDefault(key, 0L)).sum() != 0) {
                torn.add("%s has a part of a transfer between %s".formatted(what, keys));
            }
        }
        restored.add(new TimedRestore(restoredOf(what, source, items), atNanos, time));
        copies.add(
                new TableCopy(
                        what,
                        source.id(),
                        TimeUnit.MILLISECONDS.toMicros(atMillis + 1) - 1,
                        hashes));
    }

    /** Takes the items of a backup whose call began at this time. */
    public void backedUp(TableDescriptor source, long calledNanos, List<Item> items) {
        backups.add(
                new RestoredBackup(
                        restoredOf(
                                "the backup of %s at %d ns".formatted(source.name(), calledNanos),
                                source,
                                items),
                        calledNanos));
    }

    private static RestoredTable restoredOf(String what, TableDescriptor source, List<Item> items) {
        Map<ItemKey, Long> writes = new HashMap<>();
        items.forEach(item ->
                writes.put(WorkloadItems.key(source.name(), item), WorkloadItems.writeId(item)));
        return new RestoredTable(what, source.name(), writes);
    }

    /** Checks the backups by the clients' history, once all calls have ended. */
    public void checkBackups() {
        backups.forEach(backup -> check(backup.table(), backup.nanos(), Long.MAX_VALUE));
    }

    /**
     * Checks the restored tables, once all calls have ended. No wrong clock excuses them.
     *
     * @param skewNanos by how much any wall clock has been skewed
     */
    public void checkByTrueTime(long skewNanos) {
        torn.forEach(what -> violations.add(Property.RESTORES, what));
        for (TimedRestore each : restored) {
            if (!each.time().isOfBackup()) {
                check(
                        each.table(),
                        Math.min(each.nanos(), each.time().calledNanos()) - skewNanos,
                        latestCallNanos(each.nanos() + skewNanos));
            }
        }
    }

    /**
     * A time before the history's start is the reading of clocks that are behind, and bounds
     * nothing.
     */
    private static boolean isOfSlowClocks(long nanos) {
        return nanos < 0;
    }

    private static long latestCallNanos(long nanos) {
        return isOfSlowClocks(nanos)
                ? Long.MAX_VALUE
                : nanos + TimeUnit.MICROSECONDS.toNanos(TimeRecord.TOLERANCE_MICROS);
    }

    /** Checks all copies, in a history whose timestamps are accurate within this skew. */
    public void checkByTimestamps(long skewNanos) {
        restored.forEach(
                each -> check(each.table(), each.nanos() - skewNanos, each.nanos() + skewNanos));
        for (TableCopy copy : copies) {
            versions.difference(copy.table(), copy.micros(), copy.hashes())
                    .ifPresent(
                            what -> violations.add(Property.RESTORES, copy.what() + ": " + what));
        }
    }

    /**
     * The table must have what was acknowledged before one time, and nothing called after another.
     */
    private void check(RestoredTable table, long fromNanos, long toNanos) {
        history.items()
                .forEach((key, operations) -> {
                    if (key.table().equals(table.table())) {
                        check(table, key, operations, fromNanos, toNanos);
                    }
                });
    }

    private void check(
            RestoredTable table,
            ItemKey key,
            List<ItemOperation> calls,
            long fromNanos,
            long toNanos) {
        Long writeId = table.writes().get(key);
        Optional<ItemOperation> due =
                calls.stream()
                        .filter(call -> call.outcome() instanceof ItemOutcome.Written)
                        .filter(call -> !(call.call() instanceof ItemCall.Delete))
                        .filter(call -> call.endedNanos() < fromNanos)
                        .max(Comparator.comparingLong(ItemOperation::calledNanos));
        List<ItemOperation> writers =
                calls.stream().filter(call -> mayHaveWritten(call, writeId)).toList();
        if (writers.isEmpty() && (writeId != null || due.isEmpty())) {
            return; // Some clients leave their writes out of the history.
        }
        long dueNanos = due.map(ItemOperation::calledNanos).orElse(Long.MIN_VALUE);
        boolean isExplained =
                (writeId == null && due.isEmpty())
                        || writers.stream()
                                .anyMatch(call ->
                                        call.calledNanos() <= toNanos
                                                && call.endedNanos() >= dueNanos);
        if (!isExplained) {
            violations.add(
                    Property.RESTORES,
                    "%s has %s as %s; the last write that was acknowledged by then: %s"
                            .formatted(
                                    table.what(),
                                    key,
                                    writeId == null
                                            ? "absent"
                                            : "made by " + Descriptions.of(writers.getFirst()),
                                    due.map(Descriptions::of).orElse("none")));
        }
    }

    private static boolean mayHaveWritten(ItemOperation call, @Nullable Long writeId) {
        return writeId == null ? call.call() instanceof ItemCall.Delete : call.number() == writeId;
    }

    public int restores() {
        return restored.size();
    }

    public int reads() {
        return copies.size() - restored.size();
    }
}
