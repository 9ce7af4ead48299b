package dev.stator.router.operations.items;

import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.ConsumedCapacity;
import dev.stator.api.shapes.ItemCollectionMetrics;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.Item;
import dev.stator.model.capacity.WriteKind;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.capacity.CollectionMetrics;
import dev.stator.router.operations.capacity.WriteCost;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.TableReference;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes one item, for PutItem, UpdateItem and DeleteItem. */
public final class ItemWrite {
    private final OperationContext context;
    private final TableReference reference;
    private final TableDescriptor table;
    private final WriteReturns returns;
    private final WriteCost cost;
    private Function<Optional<Item>, ApiError> whenConditionFails = Refusal::conditionFailed;
    private Consumer<ConsumedUnits> whenFailureIsCharged = _ -> {};

    public ItemWrite(
            OperationContext context,
            TableReference reference,
            TableDescriptor table,
            WriteReturns returns) {
        this.context = context;
        this.reference = reference;
        this.table = table;
        this.returns = returns;
        this.cost = WriteCost.of(context, table, returns.consumedCapacity());
    }

    /** Sets the error that replaces ConditionalCheckFailed. */
    public ItemWrite failingWith(ApiError error) {
        whenConditionFails = item -> error;
        return this;
    }

    /**
     * Sets a callback for the units that a write consumes if it fails on its item. It runs before
     * the error.
     */
    public ItemWrite chargingFailure(Consumer<ConsumedUnits> charged) {
        whenFailureIsCharged = charged;
        return this;
    }

    /**
     * Runs a parser, and words its validation error as one violated constraint. DynamoDB does so
     * for PutItem, UpdateItem and DeleteItem (observed in October 2026).
     */
    static <T> T parseRequest(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (ApiException refused) {
            throw refused.error() instanceof ApiError.Validation(String message)
                    ? ApiException.validation("1 validation error detected: " + message)
                    : refused;
        }
    }

    /** Refuses what only UpdateItem can return. */
    static void checkReturnsOldOnly(WriteReturns returns) {
        if (returns.values() != ReturnValue.NONE && returns.values() != ReturnValue.ALL_OLD) {
            throw ApiException.validation(Messages.RETURN_VALUES_OLD_ONLY);
        }
    }

    /**
     * The result of a write.
     *
     * @param before the old image, if it was requested and exists
     * @param after the new image, if it was requested and exists
     */
    public record Result(
            Optional<Item> before,
            Optional<Item> after,
            Optional<ConsumedCapacity> consumedCapacity,
            Optional<ItemCollectionMetrics> itemCollectionMetrics) {}

    /** Continues with the result of a write. */
    public interface Continuation {
        void accept(Result result);
    }

    /**
     * Writes; errors, a failed condition among them, end the operation.
     *
     * @param key the key attributes, perhaps among others
     */
    public void send(
            Item key,
            Change change,
            Optional<Condition> condition,
            ReturnValuesOnConditionCheckFailure onFailure,
            Continuation then) {
        PlacementKey placementKey = table.key().placementKey(key);
        boolean isBlind =
                change.replacesItem()
                        && condition.isEmpty()
                        && !wantsBefore()
                        && returns.consumedCapacity() == ReturnConsumedCapacity.NONE;
        PartitionRequest.Write write =
                isBlind
                        ? PartitionRequest.Write.blind(placementKey, change)
                        : new PartitionRequest.Write(
                                placementKey,
                                change,
                                condition,
                                wantsBefore(),
                                wantsAfter(change),
                                onFailure == ReturnValuesOnConditionCheckFailure.ALL_OLD);
        context.call(
                table,
                write.key(),
                write,
                outcome -> {
                    switch (outcome) {
                        case Outcome.Served(PartitionResponse.ToWrite response) ->
                                accept(key, change, response, then);
                        case Outcome.Failed(ApiError error, boolean ignored) -> context.fail(error);
                    }
                });
    }

    private boolean wantsBefore() {
        return returns.values() == ReturnValue.ALL_OLD
                || returns.values() == ReturnValue.UPDATED_OLD
                || cost.needsImages();
    }

    private boolean wantsAfter(Change change) {
        return change instanceof Change.Update
                && (returns.values() == ReturnValue.ALL_NEW
                        || returns.values() == ReturnValue.UPDATED_NEW
                        || cost.needsImages());
    }

    private void accept(
            Item key, Change change, PartitionResponse.ToWrite response, Continuation then) {
        switch (response) {
            case PartitionResponse.Written written -> written(key, change, written, then);
            case PartitionResponse.ConditionFailed(Optional<Item> item, int ignored) ->
                    fail(response, whenConditionFails.apply(item));
            case PartitionResponse.Refused(ApiError error, int ignored) -> fail(response, error);
            case PartitionResponse.Conflict _ -> context.fail(Refusal.TRANSACTION_CONFLICT);
        }
    }

    private void fail(PartitionResponse response, ApiError error) {
        whenFailureIsCharged.accept(ConsumedUnits.ofWrite(response, WriteKind.STANDARD));
        context.fail(error);
    }

    private void written(
            Item key, Change change, PartitionResponse.Written written, Continuation then) {
        boolean measured =
                returns.itemCollectionMetrics() == ReturnItemCollectionMetrics.SIZE
                        && !table.schema().localIndexes().isEmpty();
        then.accept(
                new Result(
                        written.before(),
                        written.after(),
                        capacity(change, written),
                        measured
                                ? Optional.of(
                                        CollectionMetrics.of(table, key, written.collectionBytes()))
                                : Optional.empty()));
    }

    private Optional<ConsumedCapacity> capacity(Change change, PartitionResponse.Written written) {
        if (returns.consumedCapacity() == ReturnConsumedCapacity.NONE) {
            return Optional.empty();
        }
        ConsumedUnits consumedUnits =
                cost.consumedUnits(table, Optional.of(change), written, WriteKind.STANDARD);
        return CapacityReport.of(
                returns.consumedCapacity(), CapacityReport.of(reference, consumedUnits));
    }
}
