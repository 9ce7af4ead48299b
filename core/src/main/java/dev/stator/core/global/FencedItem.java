package dev.stator.core.global;

import static dev.stator.core.consumer.ConsumerTable.number;
import static dev.stator.core.consumer.ConsumerTable.text;
import static dev.stator.core.consumer.ConsumerTable.value;

import dev.stator.core.consumer.ConsumerTable;
import dev.stator.core.consumer.ConsumerTable.ItemKey;
import dev.stator.core.consumer.ConsumerTable.Write;
import dev.stator.core.operations.global.ProgressStore;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.error.ApiError;
import dev.stator.replication.Invariants;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An item of the {@link ProgressStore} that only its last claimant can write, whoever has the
 * lease. Each claim raises its {@code claims}, and each save its {@code saves}, so neither a
 * deposed process nor a delayed write takes the state back.
 *
 * <pre>
 * UNCLAIMED  a claim writes the item, and then reads it
 * HELD       the state can be saved, one save at a time
 * LOST       another has claimed or deleted the item
 * </pre>
 */
final class FencedItem {
    private enum State {
        UNCLAIMED,
        HELD,
        LOST
    }

    private final ConsumerTable table;
    private final ItemKey key;
    private final String holder;
    private final Retries retries;
    private State state = State.UNCLAIMED;
    private boolean isBusy;
    private boolean isInDoubt;
    private long claims;
    private long saves;

    /**
     * @param holder differs for each claimant
     */
    FencedItem(ReplicatorContext context, ItemKey key, String holder) {
        this.table = context.table;
        this.key = key;
        this.holder = holder;
        retries = new Retries(context.port);
    }

    boolean isLost() {
        return state == State.LOST;
    }

    boolean isBusy() {
        return isBusy;
    }

    boolean maySave() {
        return state == State.HELD && !isBusy;
    }

    /** Returns whether the last save has failed, so that the stored state is not known. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /** Returns the number of the last save, which may have failed. */
    long saves() {
        return saves;
    }

    Optional<String> cause() {
        return retries.lastingCause();
    }

    /** Makes an attempt, unless one is under way or has succeeded. */
    void claim(Consumer<Item> claimed) {
        if (isBusy || state != State.UNCLAIMED) {
            return;
        }
        isBusy = true;
        Consumer<Optional<Item>> read =
                item -> {
                    isBusy = false;
                    if (item.isEmpty() || !text(item.get(), ProgressStore.HOLDER).equals(holder)) {
                        state = State.LOST;
                        return;
                    }
                    state = State.HELD;
                    claims = number(item.get(), "claims");
                    saves = number(item.get(), "saves");
                    retries.succeeded();
                    claimed.accept(item.get());
                };
        table.write(
                new Write(
                        key,
                        "SET #holder = :holder ADD #claims :one, #saves :one",
                        "",
                        Map.of(":holder", value(holder), ":one", value(1))),
                () -> table.get(key, read, this::failed),
                this::failed);
    }

    void save(Consumer<BinaryWriter> content, Runnable saved) {
        Invariants.check(maySave(), "only the claimant saves, one save at a time", key, state);
        isBusy = true;
        isInDoubt = true;
        table.write(
                new Write(
                        key,
                        "SET #state = :state, #saves = :saves",
                        "#holder = :holder AND #claims = :claims AND #saves <= :saves",
                        Map.of(
                                ":state", ProgressStore.encode(content),
                                ":holder", value(holder),
                                ":claims", value(claims),
                                ":saves", value(++saves))),
                () -> {
                    isBusy = false;
                    isInDoubt = false;
                    retries.succeeded();
                    saved.run();
                },
                this::failed);
    }

    private void failed(ApiError error) {
        isBusy = false;
        retries.failed(error);
        if (error instanceof ApiError.ConditionalCheckFailed) {
            state = State.LOST;
        }
    }
}
