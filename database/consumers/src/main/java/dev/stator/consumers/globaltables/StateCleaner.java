package dev.stator.consumers.globaltables;

import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.RowWrite;
import dev.stator.router.operations.globaltables.ProgressStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Removes the stored state of tables that are no longer global. A failed removal is retried after
 * the next scan.
 */
final class StateCleaner {
    private static final long PERIOD_MILLIS = 60_000;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ReplicatorContext context;
    private List<String> storedIds = List.of();
    private long readNanos;
    private boolean isBusy;

    StateCleaner(ReplicatorContext context) {
        this.context = context;
        readNanos = context.longAgoNanos();
    }

    /** Returns the replicas that had a state. Those that a later listing lacks are gone. */
    List<String> storedIds() {
        return storedIds;
    }

    void refreshSoon() {
        readNanos = context.longAgoNanos();
    }

    void tick() {
        if (isBusy || context.millisSince(readNanos) < PERIOD_MILLIS) {
            return;
        }
        isBusy = true;
        readNanos = context.port.nowNanos();
        List<String> ids = new ArrayList<>();
        readAll(
                context.table,
                ProgressStore.replicaKey(""),
                item -> ids.add(ItemKey.of(item).sort()),
                error -> {
                    isBusy = false;
                    storedIds = ids;
                    if (error.filter(it -> !(it instanceof ApiError.ResourceNotFound))
                            .isPresent()) {
                        context.port.after(RETRY_NANOS, this::refreshSoon);
                    }
                });
    }

    /** Removes one replica after the other, each with its own item last. */
    void remove(List<String> goneIds) {
        if (isBusy || goneIds.isEmpty()) {
            return;
        }
        isBusy = true;
        String id = goneIds.getFirst();
        storedIds = storedIds.stream().filter(each -> !each.equals(id)).toList();
        List<ItemKey> keys = new ArrayList<>();
        readAll(
                context.table,
                ProgressStore.linkKey(id, ""),
                item -> keys.add(ItemKey.of(item)),
                error -> {
                    if (error.isPresent()) {
                        isBusy = false;
                        return;
                    }
                    keys.add(ProgressStore.requestKey(id));
                    keys.add(ProgressStore.replicaKey(id));
                    noteEnd(
                            id,
                            () -> delete(keys, () -> remove(goneIds.subList(1, goneIds.size()))));
                });
    }

    /**
     * A remote region that still lists the replica must learn that it has ended, and was not lost.
     */
    private void noteEnd(String id, Runnable then) {
        if (context.port.featureLevel() < FeatureLevel.FAILBACK) {
            then.run();
            return;
        }
        context.table.write(
                new RowWrite(
                        ProgressStore.endKey(id),
                        "SET #at = :at",
                        "",
                        Map.of(":at", ConsumerTable.value(context.port.wallMillis()))),
                then,
                _ -> isBusy = false);
    }

    private void delete(List<ItemKey> keys, Runnable then) {
        if (keys.isEmpty()) {
            isBusy = false;
            then.run();
        } else {
            context.table.write(
                    RowWrite.delete(keys.removeFirst(), "", Map.of()),
                    () -> delete(keys, then),
                    _ -> isBusy = false);
        }
    }

    /** Reads the items of a partition key page by page, and then reports whether that failed. */
    static void readAll(
            ConsumerTable table,
            ItemKey prefix,
            Consumer<Item> each,
            Consumer<Optional<ApiError>> ended) {
        readFrom(Optional.empty(), table, prefix, each, ended);
    }

    private static void readFrom(
            Optional<ItemKey> after,
            ConsumerTable table,
            ItemKey prefix,
            Consumer<Item> each,
            Consumer<Optional<ApiError>> ended) {
        table.query(
                prefix,
                after,
                page -> {
                    page.items().forEach(each);
                    if (page.last().isPresent()) {
                        readFrom(page.last(), table, prefix, each, ended);
                    } else {
                        ended.accept(Optional.empty());
                    }
                },
                error -> ended.accept(Optional.of(error)));
    }
}
