package dev.stator.simulator.check;

import dev.stator.core.format.PartitionState;
import dev.stator.core.format.StoreKey;
import dev.stator.core.format.StoredItem;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StoreValue;
import dev.stator.core.store.StoreWrite;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Every committed version of every item, taken from what replicas give their stores. It shares no
 * code with the spool, and tells what a table held at a timestamp.
 */
final class ItemVersions {
    /**
     * A store is not told the timestamp of a delete. It is the partition's highest one where the
     * delete alone has raised that, and otherwise at most that.
     *
     * @param value null for a delete
     */
    private record Version(@Nullable StoreValue value, long maxDeleteMicros, boolean isExact) {}

    private final Map<TableId, NavigableMap<PlacementKey, List<Version>>> tables = new HashMap<>();
    private final Map<Long, Long> maxDeleteMicros = new HashMap<>();

    /** Called when an entry is applied for the first time. */
    void committed(StoreBatch batch) {
        long highest = PartitionState.decode(batch.state()).maxDeleteMicros();
        Long before = maxDeleteMicros.put(batch.groupId(), highest);
        boolean isRaised = before != null && highest > before;
        long deletes =
                batch.writes().stream()
                        .filter(write ->
                                write instanceof StoreWrite.Delete && StoreKey.isItem(write.key()))
                        .count();
        for (StoreWrite write : batch.writes()) {
            if (StoreKey.isItem(write.key())) {
                StoreValue value = write instanceof StoreWrite.Put put ? put.value() : null;
                tables.computeIfAbsent(tableOf(write), _ -> new TreeMap<>())
                        .computeIfAbsent(StoreKey.placementKey(write.key()), _ -> new ArrayList<>())
                        .add(new Version(value, highest, isRaised && deletes == 1));
            }
        }
    }

    private static TableId tableOf(StoreWrite write) {
        return new TableId(ByteBuffer.wrap(write.key()).getLong());
    }

    /**
     * Describes the first key in which a copy differs from the table at a timestamp.
     *
     * @param hashes the hash of each item of the copy
     */
    Optional<String> difference(TableId table, long micros, Map<PlacementKey, Integer> hashes) {
        NavigableMap<PlacementKey, List<Version>> items =
                tables.getOrDefault(table, new TreeMap<>());
        TreeSet<PlacementKey> keys = new TreeSet<>(items.keySet());
        keys.addAll(hashes.keySet());
        for (PlacementKey key : keys) {
            StoredItem last = null;
            boolean mayBeDeleted = false;
            for (Version version : items.getOrDefault(key, List.of())) {
                if (version.value() != null) {
                    StoredItem item = StoredItem.parse(version.value());
                    if (item.timestampMicros() <= micros) {
                        last = item;
                        mayBeDeleted = false;
                    }
                } else if (version.maxDeleteMicros() <= micros) {
                    last = null;
                } else {
                    mayBeDeleted |= !version.isExact();
                }
            }
            Integer found = hashes.get(key);
            Integer due = last == null ? null : last.item().hashCode();
            if (!Objects.equals(found, due) && !(found == null && mayBeDeleted)) {
                return Optional.of(describe(key, found != null, last));
            }
        }
        return Optional.empty();
    }

    private static String describe(PlacementKey key, boolean isThere, @Nullable StoredItem due) {
        if (due == null) {
            return "it has an item of key %s, which was not there".formatted(key);
        }
        return "it %s the item of key %s with timestamp %d"
                .formatted(
                        isThere ? "has another version of" : "lacks", key, due.timestampMicros());
    }
}
