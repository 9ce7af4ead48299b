package dev.stator.consumers.triggers;

import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.MappingStore;
import dev.stator.router.consumertable.StoredMapping;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Keeps a copy of all mappings, without tags. While none changes, a poll costs one small read. */
final class MappingMonitor {
    /** The list is read again after a change, which may have been in progress the first time. */
    private static final long REREAD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The list is also read periodically, since a router may have died before it announced the end
     * of its change.
     */
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * The pause after a listing grows with its length, so that a client's changes cannot keep all
     * processes busy.
     */
    private static final long PAUSE_NANOS_PER_MAPPING = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final ConsumerPort port;
    private final MappingStore store;
    private final Runnable changed;
    private SortedMap<String, StoredMapping> mappings = new TreeMap<>();
    private long changes;
    private long refreshAtNanos;
    private boolean isPolling;
    private boolean pollsAgain;

    MappingMonitor(ConsumerPort port, MappingStore store, Runnable changed) {
        this.port = port;
        this.store = store;
        this.changed = changed;
    }

    /** Returns the mappings by their UUIDs. */
    SortedMap<String, StoredMapping> mappings() {
        return mappings;
    }

    void poll() {
        pollsAgain = isPolling;
        if (isPolling) {
            return;
        }
        isPolling = true;
        store.changes(
                count -> {
                    if (count != changes || (count > 0 && port.nowNanos() - refreshAtNanos >= 0)) {
                        list(count, Optional.empty(), new TreeMap<>());
                    } else {
                        polled();
                    }
                },
                _ -> polled());
    }

    private void list(
            long count,
            Optional<ConsumerTable.ItemKey> after,
            SortedMap<String, StoredMapping> found) {
        store.list(
                Optional.empty(),
                after,
                page -> {
                    page.items()
                            .forEach(stored -> found.put(stored.mapping().uuid(), copyOf(stored)));
                    if (page.last().isPresent()) {
                        list(count, page.last(), found);
                        return;
                    }
                    refreshAtNanos =
                            port.nowNanos() + (count == changes ? REFRESH_NANOS : REREAD_NANOS);
                    changes = count;
                    mappings = found;
                    changed.run();
                    port.after(
                            Math.min(found.size() * PAUSE_NANOS_PER_MAPPING, PAUSE_NANOS_MAX),
                            this::polled);
                },
                _ -> polled());
    }

    /** An unchanged mapping keeps its copy, which its delivery holds too. */
    private StoredMapping copyOf(StoredMapping stored) {
        StoredMapping known = mappings.get(stored.mapping().uuid());
        return known != null && known.mapping().equals(stored.mapping())
                ? known
                : stored.tagged(new TreeMap<>());
    }

    private void polled() {
        isPolling = false;
        if (pollsAgain) {
            poll();
        }
    }
}
