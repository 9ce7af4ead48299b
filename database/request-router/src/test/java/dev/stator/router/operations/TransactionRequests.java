package dev.stator.router.operations;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.TransactGetItem;
import dev.stator.api.shapes.TransactWriteItem;
import dev.stator.api.shapes.TransactedChange;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.model.Item;
import dev.stator.router.operations.transactions.TransactGetItemsRequest;
import dev.stator.router.operations.transactions.TransactWriteItemsRequest;
import java.util.List;
import java.util.Optional;

/** Makes transactions for tests. */
final class TransactionRequests {
    private TransactionRequests() {}

    static TransactWriteItemsRequest write(TransactWriteItem... items) {
        return new TransactWriteItemsRequest(
                List.of(items),
                Optional.empty(),
                ReturnConsumedCapacity.NONE,
                ReturnItemCollectionMetrics.NONE);
    }

    static TransactWriteItemsRequest write(String token, TransactWriteItem... items) {
        return new TransactWriteItemsRequest(
                List.of(items),
                Optional.of(token),
                ReturnConsumedCapacity.INDEXES,
                ReturnItemCollectionMetrics.NONE);
    }

    static TransactWriteItem put(String table, Item item) {
        return action(table, new TransactedChange.Put(item), WriteCondition.NONE);
    }

    static TransactWriteItem putIf(String table, Item item, String condition, Object... values) {
        return action(table, new TransactedChange.Put(item), WriteCondition.of(condition), values);
    }

    static TransactWriteItem delete(String table, Item key) {
        return action(table, new TransactedChange.Delete(key), WriteCondition.NONE);
    }

    static TransactWriteItem update(String table, Item key, String expression, Object... values) {
        return action(
                table, new TransactedChange.Update(key, expression), WriteCondition.NONE, values);
    }

    static TransactWriteItem check(String table, Item key, String condition, Object... values) {
        return action(
                table,
                new TransactedChange.ConditionCheck(key),
                WriteCondition.of(condition),
                values);
    }

    /** The same, but that it wants the item back where its condition does not hold. */
    static TransactWriteItem returningOld(TransactWriteItem item) {
        return new TransactWriteItem(
                item.tableName(),
                item.change(),
                new WriteCondition(
                        item.condition().expression(),
                        Optional.empty(),
                        Optional.empty(),
                        ReturnValuesOnConditionCheckFailure.ALL_OLD),
                item.expressionAttributes(),
                item.malformed());
    }

    /** The same, but that one of its values was no value. */
    static TransactWriteItem malformed(TransactWriteItem item, String message) {
        return new TransactWriteItem(
                item.tableName(),
                item.change(),
                item.condition(),
                item.expressionAttributes(),
                Optional.of(message));
    }

    /** The same with values for its expressions. */
    static TransactWriteItem withValues(TransactWriteItem item, Object... values) {
        return action(item.tableName(), item.change(), item.condition(), values);
    }

    private static TransactWriteItem action(
            String table, TransactedChange change, WriteCondition condition, Object... values) {
        ExpressionAttributes attributes =
                values.length == 0 ? ExpressionAttributes.NONE : Requests.attributeValues(values);
        return new TransactWriteItem(table, change, condition, attributes, Optional.empty());
    }

    static TransactGetItemsRequest read(TransactGetItem... items) {
        return new TransactGetItemsRequest(List.of(items), ReturnConsumedCapacity.INDEXES);
    }

    static TransactGetItem get(String table, Item key) {
        return get(table, key, ReadProjection.NONE);
    }

    static TransactGetItem get(String table, Item key, ReadProjection projection) {
        return new TransactGetItem(
                table, key, projection, ExpressionAttributes.NONE, Optional.empty());
    }
}
