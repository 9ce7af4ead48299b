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
import java.util.stream.Collectors;

/**
 * The global indexes of a region that tests have paused. The real index goes on. A read of it is
 * given the items as they were before their first write since the pause. Any thread may use it.
 */
final class PausedIndexes {
    /**
     * A read decodes all old items, and may have to read past all new ones. So both count, and this
     * also bounds its time and memory.
     */
    private static final long ACCOUNT_BYTES_MAX = 4 << 20;

    private static final int INDEXES_MAX = 10_000;

    /**
     * @param newBytes the largest size that the item has had since
     */
    private record Held(OldVersion version, long newBytes) {
        long bytes() {
            return version.memoryBytes() + newBytes;
        }
    }

    private record Pause(
            String accountId, SecondaryIndex.Global index, Map<PlacementKey, Held> held) {
        TableId indexId() {
            return index.placement().id();
        }
    }

    /**
     * A paused index that can hold back no more.
     *
     * @param isOfAccount whether its own account has reached its bound, and not just all together
     */
    record Full(SecondaryIndex.Global index, boolean isOfAccount) {}

    private final long bytesMax;
    private final Map<TableId, List<Pause>> byTable = new HashMap<>();

    /** Has exactly the accounts with a paused index. */
    private final Map<String, Long> bytesByAccount = new HashMap<>();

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
        bytesByAccount.putIfAbsent(table.accountId(), 0L);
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
        count(pause, -pause.held.values().stream().mapToLong(Held::bytes).sum());
        pause.held.clear();
    }

    private void count(Pause pause, long moreBytes) {
        bytes += moreBytes;
        bytesByAccount.merge(pause.accountId, moreBytes, Long::sum);
    }

    private boolean isAccountFull(Pause pause) {
        return bytesByAccount.getOrDefault(pause.accountId, 0L)
                >= Math.min(ACCOUNT_BYTES_MAX, bytesMax / 2);
    }

    private void removeIf(Predicate<Pause> test) {
        for (List<Pause> pauses : byTable.values()) {
            pauses.stream().filter(test).forEach(this::clear);
            pauses.removeIf(test);
        }
        byTable.values().removeIf(List::isEmpty);
        bytesByAccount
                .keySet()
                .retainAll(
                        byTable.values().stream()
                                .map(pauses -> pauses.getFirst().accountId)
                                .collect(Collectors.toSet()));
    }

    synchronized boolean hasAnyOf(String accountId) {
        return bytesByAccount.containsKey(accountId);
    }

    synchronized boolean hasAny(TableId table) {
        return byTable.containsKey(table);
    }

    /**
     * Returns a paused index of the table that cannot hold back a write. The writes in flight may
     * exceed the bounds.
     */
    synchronized Optional<Full> fullFor(TableId table) {
        return pausesOf(table).stream()
                .filter(pause -> bytes >= bytesMax || isAccountFull(pause))
                .map(pause -> new Full(pause.index, isAccountFull(pause)))
                .findFirst();
    }

    synchronized void add(TableId table, OldVersion version, long newBytes) {
        for (Pause pause : pausesOf(table)) {
            Held known = pause.held.get(version.key());
            Held held =
                    known == null
                            ? new Held(version, newBytes)
                            : new Held(known.version, Math.max(known.newBytes, newBytes));
            pause.held.put(version.key(), held);
            count(pause, held.bytes() - (known == null ? 0 : known.bytes()));
        }
    }

    /** Returns the versions that an index still shows; empty unless it is paused. */
    synchronized Optional<List<OldVersion>> heldBy(TableId table, TableId index) {
        return find(table, index)
                .map(pause -> pause.held.values().stream().map(Held::version).toList());
    }

    private Optional<Pause> find(TableId table, TableId index) {
        return pausesOf(table).stream().filter(pause -> pause.indexId().equals(index)).findFirst();
    }

    private List<Pause> pausesOf(TableId table) {
        return byTable.getOrDefault(table, List.of());
    }
}
