package dev.stator.core.triggers;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Keeps a copy of all mappings. While none changes, a look costs one small read. */
final class MappingWatch {
    /** The list is read again after a change, which may have been under way the first time. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The router that made a change may have died before it announced the end. */
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final ConsumerPort port;
    private final MappingStore store;
    private final Runnable changed;
    private SortedMap<String, StoredMapping> mappings = new TreeMap<>();
    private long changes;
    private long refreshAtNanos;
    private boolean isLooking;
    private boolean looksAgain;

    MappingWatch(ConsumerPort port, MappingStore store, Runnable changed) {
        this.port = port;
        this.store = store;
        this.changed = changed;
    }

    /** Returns the mappings by their UUIDs. */
    SortedMap<String, StoredMapping> mappings() {
        return mappings;
    }

    void look() {
        looksAgain = isLooking;
        if (isLooking) {
            return;
        }
        isLooking = true;
        store.changes(
                count -> {
                    if (count != changes || (count > 0 && port.nowNanos() - refreshAtNanos >= 0)) {
                        list(count, Optional.empty(), new TreeMap<>());
                    } else {
                        looked();
                    }
                },
                _ -> looked());
    }

    private void list(
            long count,
            Optional<TriggerTable.ItemKey> after,
            SortedMap<String, StoredMapping> found) {
        store.list(
                Optional.empty(),
                after,
                page -> {
                    page.items().forEach(stored -> found.put(stored.mapping().uuid(), stored));
                    if (page.last().isPresent()) {
                        list(count, page.last(), found);
                        return;
                    }
                    refreshAtNanos =
                            port.nowNanos() + (count == changes ? REFRESH_NANOS : SETTLED_NANOS);
                    changes = count;
                    mappings = found;
                    changed.run();
                    looked();
                },
                _ -> looked());
    }

    private void looked() {
        isLooking = false;
        if (looksAgain) {
            look();
        }
    }
}
