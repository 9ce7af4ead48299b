package dev.stator.server.faults;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The global indexes of a region that tests have paused. The real index goes on. A read of it is
 * given the items as they were before their first write since the pause. Any thread may use it.
 */
final class PausedIndexes {
    /** A read decodes all that its index holds back, so this bounds its time. */
    private static final int ITEMS_MAX = 10_000;

    private static final int INDEXES_MAX = 10_000;

    private record Pause(
            String accountId, SecondaryIndex.Global index, Map<PlacementKey, OldVersion> held) {
        TableId indexId() {
            return index.placement().id();
        }
    }

    private final long bytesMax;
    private final Map<TableId, List<Pause>> byTable = new HashMap<>();
    private long bytes;

    PausedIndexes(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** An index that is paused already stays as it is. */
    synchronized void pause(TableDescriptor table, SecondaryIndex.Global index) {
        if (find(table.id(), index.placement().id()).isPresent()) {
            return;
        }
        if (byTable.size() >= INDEXES_MAX) {
            throw new ApiException(
                    new ApiError.LimitExceeded(
                            INDEXES_MAX + " tables have a paused index. Drop their accounts."));
        }
        byTable.computeIfAbsent(table.id(), _ -> new ArrayList<>())
                .add(new Pause(table.accountId(), index, new HashMap<>()));
    }

    synchronized void resume(SecondaryIndex.Global index) {
        removeIf(pause -> pause.indexId().equals(index.placement().id()));
    }

    synchronized void resumeAll(String accountId) {
        removeIf(pause -> pause.accountId.equals(accountId));
    }

    /** Ends the pauses of a table's indexes that it no longer has. */
    synchronized void retain(TableId table, Set<TableId> indexes) {
        List<Pause> gone =
                pausesOf(table).stream().filter(it -> !indexes.contains(it.indexId())).toList();
        gone.forEach(pause -> resume(pause.index));
    }

    /** Lets the paused indexes of a table show what it has now. They stay paused. */
    synchronized void catchUp(TableId table) {
        pausesOf(table).forEach(this::clear);
    }

    private void clear(Pause pause) {
        bytes -= pause.held.values().stream().mapToLong(OldVersion::memoryBytes).sum();
        pause.held.clear();
    }

    private void removeIf(Predicate<Pause> test) {
        for (List<Pause> pauses : byTable.values()) {
            pauses.stream().filter(test).forEach(this::clear);
            pauses.removeIf(test);
        }
        byTable.values().removeIf(List::isEmpty);
    }

    synchronized boolean hasAny(TableId table) {
        return byTable.containsKey(table);
    }

    /**
     * Returns a paused index of the table that cannot hold back a write of this key. The writes in
     * flight may exceed the bounds.
     */
    synchronized Optional<SecondaryIndex.Global> fullFor(TableId table, PlacementKey key) {
        return pausesOf(table).stream()
                .filter(pause -> bytes >= bytesMax || pause.held.size() >= ITEMS_MAX)
                .filter(pause -> !pause.held.containsKey(key))
                .map(Pause::index)
                .findFirst();
    }

    synchronized void add(TableId table, OldVersion version) {
        for (Pause pause : pausesOf(table)) {
            if (pause.held.putIfAbsent(version.key(), version) == null) {
                bytes += version.memoryBytes();
            }
        }
    }

    /** Returns the versions that an index still shows; empty unless it is paused. */
    synchronized Optional<List<OldVersion>> heldBy(TableId table, TableId index) {
        return find(table, index).map(pause -> List.copyOf(pause.held.values()));
    }

    private Optional<Pause> find(TableId table, TableId index) {
        return pausesOf(table).stream().filter(pause -> pause.indexId().equals(index)).findFirst();
    }

    private List<Pause> pausesOf(TableId table) {
        return byTable.getOrDefault(table, List.of());
    }
}
