package dev.stator.consumers.globaltables;

import dev.stator.consumers.streams.FencedCheckpoint;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.error.ApiError;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.operations.globaltables.ProgressStore;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An item of the {@link ProgressStore}, written as a {@link FencedCheckpoint}. It also tracks
 * failed reads and writes.
 */
final class FencedItem {
    private static final FencedCheckpoint.Layout LAYOUT =
            new FencedCheckpoint.Layout("saves", ProgressStore.HOLDER);

    private final ConsumerTable table;
    private final ItemKey key;
    private final FencedCheckpoint checkpoint;
    private final RetryBackoff backoff;
    private boolean isReading;

    /**
     * @param holder differs for each claimant
     */
    FencedItem(ReplicatorContext context, ItemKey key, String holder) {
        this.table = context.table;
        this.key = key;
        checkpoint = new FencedCheckpoint(table, key, LAYOUT, holder);
        backoff = new RetryBackoff(context.port);
    }

    boolean isLost() {
        return checkpoint.isLost();
    }

    boolean isBusy() {
        return isReading || checkpoint.isBusy();
    }

    boolean maySave() {
        return checkpoint.isHeld() && !isBusy();
    }

    /** Returns whether the last save has failed, so that the stored state is not known. */
    boolean isInDoubt() {
        return checkpoint.isInDoubt();
    }

    /** Returns the number of the last save, which may have failed. */
    long saves() {
        return checkpoint.lastNumber();
    }

    Optional<String> cause() {
        return backoff.lastingCause();
    }

    /**
     * Tries to claim the item, unless a claim is in flight or has succeeded.
     *
     * @param claimed gets the item as it was before the claim; without attributes if it is new
     */
    void claim(Consumer<Item> claimed) {
        if (isBusy() || !checkpoint.isUnclaimed()) {
            return;
        }
        isReading = true;
        table.get(
                key,
                seen -> {
                    isReading = false;
                    checkpoint.claim(
                            seen,
                            Map.of(),
                            () -> succeeded(() -> claimed.accept(seen.orElse(Item.EMPTY))),
                            this::failed);
                },
                this::failed);
    }

    void save(Consumer<BinaryWriter> content, Runnable saved) {
        checkpoint.save(
                Map.of(ProgressStore.STATE, ProgressStore.encode(content)),
                () -> succeeded(saved),
                this::failed);
    }

    private void succeeded(Runnable then) {
        backoff.succeeded();
        then.run();
    }

    private void failed(ApiError error) {
        isReading = false;
        backoff.failed(error);
    }
}
