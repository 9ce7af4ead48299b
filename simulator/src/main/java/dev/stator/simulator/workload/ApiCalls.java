package dev.stator.simulator.workload;

import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ItemUpdate;
import dev.stator.api.shapes.QueryKeyCondition;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.TransactGetItem;
import dev.stator.api.shapes.TransactWriteItem;
import dev.stator.api.shapes.TransactedChange;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.items.BatchWriteItemRequest;
import dev.stator.router.operations.items.DeleteItemRequest;
import dev.stator.router.operations.items.GetItemRequest;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.router.operations.items.UpdateItemRequest;
import dev.stator.router.operations.queries.QueryRequest;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.router.operations.transactions.TransactGetItemsRequest;
import dev.stator.router.operations.transactions.TransactWriteItemsRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;

/** Calls on items, as requests of the API. */
public final class ApiCalls {
    private ApiCalls() {}

    public static ApiRequest get(ItemKey key, boolean consistent) {
        return new GetItemRequest(
                key.table(),
                WorkloadItems.keyItem(key),
                ReadProjection.NONE,
                consistent,
                ExpressionAttributes.NONE,
                ReturnConsumedCapacity.NONE);
    }

    /** A write of an item, with its unique id. */
    public record Write(ItemKey key, ItemCall call, long id) {}

    /**
     * @param paddingBytes of the item, where the call puts one
     */
    public static ApiRequest write(Write write, ReturnValue returned, int paddingBytes) {
        ItemKey key = write.key();
        ItemCall call = write.call();
        SequencedMap<String, AttributeValue> values = new LinkedHashMap<>();
        WriteCondition condition = condition(call.guard(), values);
        WriteReturns returns =
                new WriteReturns(
                        returned, ReturnConsumedCapacity.NONE, ReturnItemCollectionMetrics.NONE);
        return switch (call) {
            case ItemCall.Put(var image, var _) ->
                    new PutItemRequest(
                            key.table(),
                            WorkloadItems.item(key, image, write.id(), paddingBytes),
                            condition,
                            attributes(values),
                            returns);
            case ItemCall.Update update -> {
                String expression = expression(update, write.id(), values);
                yield new UpdateItemRequest(
                        key.table(),
                        WorkloadItems.keyItem(key),
                        ItemUpdate.of(expression),
                        condition,
                        attributes(values),
                        returns);
            }
            case ItemCall.Delete _ ->
                    new DeleteItemRequest(
                            key.table(),
                            WorkloadItems.keyItem(key),
                            condition,
                            attributes(values),
                            returns);
            case ItemCall.Read _ -> throw new IllegalArgumentException("not a write: " + call);
        };
    }

    /** Returns a batch of unconditional puts and deletes. */
    public static BatchWriteItemRequest batch(List<Write> writes, ReturnConsumedCapacity capacity) {
        SequencedMap<String, List<WriteRequest>> tables = new LinkedHashMap<>();
        for (Write write : writes) {
            tables.computeIfAbsent(write.key().table(), _ -> new ArrayList<>()).add(inBatch(write));
        }
        return new BatchWriteItemRequest(tables, capacity, ReturnItemCollectionMetrics.NONE);
    }

    static boolean isUnprocessed(Write write, BatchWriteItemResponse response) {
        return response.unprocessedItems()
                .getOrDefault(write.key().table(), List.of())
                .contains(inBatch(write));
    }

    private static WriteRequest inBatch(Write write) {
        return write.call() instanceof ItemCall.Put put
                ? new WriteRequest.Put(WorkloadItems.item(write.key(), put.image(), write.id(), 0))
                : new WriteRequest.Delete(WorkloadItems.keyItem(write.key()));
    }

    /** A transaction's condition on an item that it does not change. */
    public record ItemCheck(ItemKey key, Guard guard) {}

    public static ApiRequest transaction(
            List<Write> writes, List<ItemCheck> checks, Optional<String> clientRequestToken) {
        List<TransactWriteItem> items = new ArrayList<>();
        for (Write write : writes) {
            items.add(transacted(write));
        }
        for (ItemCheck check : checks) {
            SequencedMap<String, AttributeValue> values = new LinkedHashMap<>();
            WriteCondition condition = condition(check.guard(), values);
            items.add(
                    transacted(
                            check.key(),
                            new TransactedChange.ConditionCheck(WorkloadItems.keyItem(check.key())),
                            condition,
                            values));
        }
        return new TransactWriteItemsRequest(
                items,
                clientRequestToken,
                ReturnConsumedCapacity.NONE,
                ReturnItemCollectionMetrics.NONE);
    }

    private static TransactWriteItem transacted(Write write) {
        ItemKey key = write.key();
        SequencedMap<String, AttributeValue> values = new LinkedHashMap<>();
        WriteCondition condition = condition(write.call().guard(), values);
        TransactedChange change =
                switch (write.call()) {
                    case ItemCall.Put(var image, var _) ->
                            new TransactedChange.Put(WorkloadItems.item(key, image, write.id(), 0));
                    case ItemCall.Update update ->
                            new TransactedChange.Update(
                                    WorkloadItems.keyItem(key),
                                    expression(update, write.id(), values));
                    case ItemCall.Delete _ ->
                            new TransactedChange.Delete(WorkloadItems.keyItem(key));
                    case ItemCall.Read _ ->
                            throw new IllegalArgumentException("not a write: " + write);
                };
        return transacted(key, change, condition, values);
    }

    private static TransactWriteItem transacted(
            ItemKey key,
            TransactedChange change,
            WriteCondition condition,
            SequencedMap<String, AttributeValue> values) {
        return new TransactWriteItem(
                key.table(), change, condition, attributes(values), Optional.empty());
    }

    static ApiRequest readTransaction(List<ItemKey> keys) {
        List<TransactGetItem> items = new ArrayList<>();
        for (ItemKey key : keys) {
            items.add(
                    new TransactGetItem(
                            key.table(),
                            WorkloadItems.keyItem(key),
                            ReadProjection.NONE,
                            ExpressionAttributes.NONE,
                            Optional.empty()));
        }
        return new TransactGetItemsRequest(items, ReturnConsumedCapacity.NONE);
    }

    private static WriteCondition condition(
            Guard guard, SequencedMap<String, AttributeValue> values) {
        return switch (guard) {
            case Guard.None() -> WriteCondition.NONE;
            case Guard.Absent() ->
                    WriteCondition.of("attribute_not_exists(" + WorkloadItems.PARTITION_KEY + ")");
            case Guard.TokenIs(long token) -> {
                values.put(":seen", WorkloadItems.token(token));
                yield WriteCondition.of(WorkloadItems.VALUE + " = :seen");
            }
        };
    }

    private static String expression(
            ItemCall.Update update, long writeId, SequencedMap<String, AttributeValue> values) {
        values.put(":write", WorkloadItems.number(writeId));
        StringBuilder expression = new StringBuilder("SET " + WorkloadItems.WRITE + " = :write");
        update.token()
                .ifPresent(token -> {
                    values.put(":token", WorkloadItems.token(token));
                    expression.append(", " + WorkloadItems.VALUE + " = :token");
                });
        update.added()
                .ifPresent(added -> {
                    values.put(":added", WorkloadItems.number(added));
                    expression.append(" ADD " + WorkloadItems.COUNT + " :added");
                });
        return expression.toString();
    }

    private static ExpressionAttributes attributes(SequencedMap<String, AttributeValue> values) {
        return values.isEmpty()
                ? ExpressionAttributes.NONE
                : new ExpressionAttributes(Optional.empty(), Optional.of(values));
    }

    /** What a range read asks for besides the range. */
    record Paging(boolean consistent, int limit, Optional<Item> startKey) {}

    static ApiRequest query(String table, String partition, boolean forward, Paging paging) {
        SequencedMap<String, AttributeValue> values = new LinkedHashMap<>();
        values.put(":pk", new AttributeValue.S(partition));
        RangeRead read = range(paging).expressionAttributes(attributes(values)).build();
        return new QueryRequest(
                table, QueryKeyCondition.of(WorkloadItems.PARTITION_KEY + " = :pk"), forward, read);
    }

    static ApiRequest scan(SimulatedTable table, Paging paging) {
        return scanOf(table.name(), paging);
    }

    static ApiRequest scanOf(String table, Paging paging) {
        return new ScanRequest(
                table, OptionalInt.empty(), OptionalInt.empty(), range(paging).build());
    }

    private static RangeRead.Builder range(Paging paging) {
        RangeRead.Builder read =
                new RangeRead.Builder().consistentRead(paging.consistent()).limit(paging.limit());
        paging.startKey().ifPresent(read::exclusiveStartKey);
        return read;
    }
}
