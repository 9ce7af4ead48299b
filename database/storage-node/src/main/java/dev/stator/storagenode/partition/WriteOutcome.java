package dev.stator.storagenode.partition;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.validation.ValueRules;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The outcome of evaluating a write on the current image of its item. */
sealed interface WriteOutcome {

    /**
     * The item changes.
     *
     * @param after null if the item is deleted
     * @param answer is sent once the change is committed
     */
    record Changed(@Nullable Item after, int afterSizeBytes, Written answer)
            implements WriteOutcome {
        @Nullable StoredItem image(long timestampMicros) {
            return after == null ? null : StoredItem.of(after, timestampMicros, afterSizeBytes);
        }
    }

    /**
     * The item does not change. The answer describes the image on which the write was evaluated.
     */
    record Unchanged(Served answer) implements WriteOutcome {}

    Unchanged NO_ITEM = new Unchanged(new Written(Optional.empty(), Optional.empty(), 0, 0));

    /** The delete of an item that was not read, or that is missing in a global table. */
    Changed BLIND_DELETE =
            new Changed(null, 0, new Written(Optional.empty(), Optional.empty(), 0, 0));

    /** The answer to a load in a partition that clients have used. */
    Refused LATE_LOAD =
            new Refused(
                    new ApiError.Validation(
                            "The table is open to clients, and takes no more restored items"),
                    0);

    /** Returns the answer to a write whose command would be larger than a log entry may be. */
    static Refused tooLargeToStore(@Nullable StoredItem before) {
        return refused(Messages.ITEM_TOO_LARGE, before);
    }

    /**
     * Returns the answer to a write that would let its item collection grow beyond what is allowed.
     */
    static Refused collectionTooLarge(@Nullable StoredItem before) {
        return new Refused(
                new ApiError.ItemCollectionSizeLimitExceeded(Messages.COLLECTION_TOO_LARGE),
                sizeOf(before));
    }

    /**
     * Evaluates a write.
     *
     * @param before the current image, or null if there is no item
     */
    static WriteOutcome evaluate(Write write, @Nullable StoredItem before, TableRules rules) {
        if (write.condition().isPresent() && !write.condition().get().matches(itemOf(before))) {
            return new Unchanged(
                    new ConditionFailed(image(before, write.itemOnFailure()), sizeOf(before)));
        }
        return switch (write.change()) {
            case Change.Put(Item item) ->
                    ValueRules.fitNesting(item)
                            ? changed(write, before, item, rules, Messages.ITEM_TOO_LARGE)
                            : new Unchanged(refused(Messages.NESTED_TOO_DEEP_TO_STORE, before));
            case Change.Update update -> update(write, before, update, rules);
            case Change.Load(Item item) ->
                    before == null
                            ? changed(write, null, item, rules, Messages.ITEM_TOO_LARGE)
                            : new Unchanged(
                                    new ConditionFailed(Optional.empty(), before.sizeBytes()));
            case Change.Replicated _, Change.Purge _ ->
                    throw new IllegalArgumentException("a write that needs the key's version");
            case Change.Delete() ->
                    before == null
                            ? NO_ITEM
                            : new Changed(null, 0, written(write, before, Optional.empty(), 0));
        };
    }

    /**
     * Evaluates what a transaction prepares. Where it only checks the item, or would change
     * nothing, the answer is that of a write which changed nothing.
     */
    static WriteOutcome evaluate(Prepare prepare, @Nullable StoredItem before, TableRules rules) {
        if (prepare.change().isPresent()) {
            Write write =
                    new Write(
                            prepare.key(),
                            prepare.change().get(),
                            prepare.condition(),
                            prepare.images(),
                            prepare.images(),
                            prepare.itemOnFailure());
            return evaluate(write, before, rules);
        }
        boolean holds =
                prepare.condition().isEmpty() || prepare.condition().get().matches(itemOf(before));
        int size = sizeOf(before);
        return new Unchanged(
                holds
                        ? new Written(Optional.empty(), Optional.empty(), size, size)
                        : new ConditionFailed(image(before, prepare.itemOnFailure()), size));
    }

    private static WriteOutcome update(
            Write write, @Nullable StoredItem before, Change.Update update, TableRules rules) {
        Item after;
        try {
            after = update.update().apply(itemOf(before), update.key());
            if (after != null) {
                UpdateValidator.check(update, itemOf(before), after, rules);
            }
        } catch (ApiException e) {
            return new Unchanged(new Refused(e.error(), sizeOf(before)));
        }
        return after == null
                ? NO_ITEM
                : changed(write, before, after, rules, Messages.UPDATED_ITEM_TOO_LARGE);
    }

    private static WriteOutcome changed(
            Write write,
            @Nullable StoredItem before,
            Item after,
            TableRules rules,
            String tooLarge) {
        int size = ItemSize.of(after);
        if (rules.local().isTooLarge(after, size)) {
            return new Unchanged(refused(tooLarge, before));
        }
        Optional<Item> image = write.after() ? Optional.of(after) : Optional.empty();
        return new Changed(after, size, written(write, before, image, size));
    }

    private static Written written(
            Write write, @Nullable StoredItem before, Optional<Item> after, int afterSizeBytes) {
        return new Written(image(before, write.before()), after, sizeOf(before), afterSizeBytes);
    }

    private static Refused refused(String message, @Nullable StoredItem before) {
        return new Refused(new ApiError.Validation(message), sizeOf(before));
    }

    private static @Nullable Item itemOf(@Nullable StoredItem stored) {
        return stored == null ? null : stored.item();
    }

    private static Optional<Item> image(@Nullable StoredItem stored, boolean wanted) {
        return stored == null || !wanted ? Optional.empty() : Optional.of(stored.item());
    }

    private static int sizeOf(@Nullable StoredItem stored) {
        return stored == null ? 0 : stored.sizeBytes();
    }

    /** Runs an evaluation. If a bug makes it fail, this answers the caller and returns null. */
    static @Nullable WriteOutcome guarded(
            PartitionHost host, Caller caller, Supplier<WriteOutcome> evaluation) {
        try {
            return evaluation.get();
        } catch (MalformedEncodingException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            // The evaluation has changed nothing, so only the request fails and not the replica.
            host.evaluationFailed(e);
            host.answer(caller, Refusals.EVALUATION_FAILED);
            return null;
        }
    }
}
