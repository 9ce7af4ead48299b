package dev.stator.router.operations.items;

import dev.stator.api.rules.IndexKeyRules;
import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.ItemCollectionMetrics;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.capacity.ConsumedCapacity;
import dev.stator.model.capacity.WriteKind;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.validation.ValueRules;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.capacity.CollectionMetrics;
import dev.stator.router.operations.capacity.WriteCost;
import dev.stator.router.operations.context.ItemAccess;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Puts and deletes up to 25 items of any tables, each independently (API reference,
 * BatchWriteItem). The whole batch is validated before anything is written.
 *
 * <ul>
 *   <li>A write that certainly was not applied is returned as unprocessed. If none was applied, the
 *       batch fails with the first error.
 *   <li>An invalid write fails the batch, because a retry could never succeed.
 *   <li>A write with an unknown outcome fails the batch, even if others were applied. Clients then
 *       retry the batch, which is idempotent. Reporting it as unprocessed would be wrong: it may
 *       still be applied after the client's next write.
 * </ul>
 */
public final class BatchWriteItemOperation {
    static final int MAX_WRITES = 25;

    private final BatchWriteItemRequest request;
    private final OperationContext context;
    private final List<TableWrites> tables = new ArrayList<>();
    private final List<KeyWrite> writes = new ArrayList<>();

    /** A table may be there twice, by its name and by its ARN. */
    private final Map<TableId, Set<PlacementKey>> keysByTable = new HashMap<>();

    /** The size of each written item collection, from the most recent answer. */
    private final Map<List<Object>, Long> collectionBytes = new HashMap<>();

    private int unanswered;
    private @Nullable ApiError firstError;

    /** An error that fails the whole batch, regardless of its other writes. */
    private @Nullable ApiError batchError;

    private BatchWriteItemOperation(BatchWriteItemRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
    }

    /** The part of the request that is about one table. */
    private final class TableWrites implements ItemAccess.Source {
        final TableReference reference;
        final List<WriteRequest> requested;
        final List<ItemCollectionMetrics> metrics = new ArrayList<>();
        ConsumedCapacity consumed;

        TableWrites(String given, List<WriteRequest> requested) {
            reference = TableReference.parse(given);
            this.requested = requested;
            consumed = ConsumedCapacity.none(given);
        }

        @Override
        public ItemAccess access() {
            return new ItemAccess(
                    requested.stream().map(BatchWriteItemOperation::keyOrItem).toList(),
                    request.returnConsumedCapacity());
        }
    }

    /** One write. */
    private static final class KeyWrite {
        final TableWrites tableWrites;
        final TableDescriptor table;
        final WriteRequest requested;
        final PlacementKey key;
        boolean processed;

        KeyWrite(
                TableWrites tableWrites,
                TableDescriptor table,
                WriteRequest requested,
                PlacementKey key) {
            this.tableWrites = tableWrites;
            this.table = table;
            this.requested = requested;
            this.key = key;
        }
    }

    /** Returns the item of a put, or the key of a delete. */
    private static Item keyOrItem(WriteRequest requested) {
        return switch (requested) {
            case WriteRequest.Put(Item item) -> item;
            case WriteRequest.Delete(Item deleted) -> deleted;
        };
    }

    public static void start(BatchWriteItemRequest request, OperationContext context) {
        BatchWriteItemOperation operation = new BatchWriteItemOperation(request, context);
        operation.check();
        operation.tables.forEach(
                table -> context.authorize(context.operation().action(), table.reference, table));
        operation.findTables(0);
    }

    private void check() {
        if (request.requestItems().isEmpty()) {
            throw ApiException.validation(Messages.requestItemsRequired("BatchWriteItem"));
        }
        int count = 0;
        for (Map.Entry<String, List<WriteRequest>> entry : request.requestItems().entrySet()) {
            tables.add(new TableWrites(entry.getKey(), entry.getValue()));
            count += entry.getValue().size();
        }
        if (count > MAX_WRITES) {
            throw ApiException.validation(Messages.tooManyItems("BatchWriteItem"));
        }
        for (TableWrites tableWrites : tables) {
            for (WriteRequest requested : tableWrites.requested) {
                if (requested instanceof WriteRequest.Put(Item item)) {
                    ValueRules.checkSize(item);
                }
            }
        }
    }

    private void findTables(int index) {
        if (index == tables.size()) {
            unanswered = writes.size() + 1;
            context.batchCalls(() -> writes.forEach(this::write));
            oneDone();
            return;
        }
        TableWrites tableWrites = tables.get(index);
        TableLookup.find(
                context,
                tableWrites.reference,
                table -> {
                    addWrites(tableWrites, table);
                    findTables(index + 1);
                });
    }

    private void addWrites(TableWrites tableWrites, TableDescriptor table) {
        Set<PlacementKey> keys = keysByTable.computeIfAbsent(table.id(), id -> new HashSet<>());
        for (WriteRequest requested : tableWrites.requested) {
            PlacementKey key =
                    switch (requested) {
                        case WriteRequest.Put(Item item) -> keyOfPut(table, item);
                        case WriteRequest.Delete(Item deleted) -> {
                            table.key().validateKey(deleted);
                            yield table.key().placementKey(deleted);
                        }
                    };
            if (!keys.add(key)) {
                throw ApiException.validation(Messages.DUPLICATE_KEYS);
            }
            writes.add(new KeyWrite(tableWrites, table, requested, key));
        }
    }

    private static PlacementKey keyOfPut(TableDescriptor table, Item item) {
        table.key().validateItemOfBatch(item);
        IndexKeyRules.checkItem(table, item);
        return table.key().placementKey(item);
    }

    private void write(KeyWrite write) {
        WriteCost cost = WriteCost.of(context, write.table, request.returnConsumedCapacity());
        Change change =
                switch (write.requested) {
                    case WriteRequest.Put(Item item) -> new Change.Put(item);
                    case WriteRequest.Delete ignored -> new Change.Delete();
                };
        boolean isBlind =
                !cost.needsImages()
                        && request.returnConsumedCapacity() == ReturnConsumedCapacity.NONE;
        context.call(
                write.table,
                write.key,
                isBlind
                        ? PartitionRequest.Write.blind(write.key, change)
                        : new PartitionRequest.Write(
                                write.key,
                                change,
                                Optional.empty(),
                                cost.needsImages(),
                                false,
                                false),
                outcome -> {
                    switch (outcome) {
                        case Outcome.Served(PartitionResponse.Written written) ->
                                written(
                                        write,
                                        written,
                                        cost.consumedUnits(
                                                write.table,
                                                Optional.of(change),
                                                written,
                                                WriteKind.STANDARD));
                        case Outcome.Served(
                                        PartitionResponse.Refused(ApiError error, int ignored)) ->
                                refused(error);
                        case Outcome.Served(PartitionResponse.Conflict _) ->
                                failed(Refusal.TRANSACTION_CONFLICT);
                        case Outcome.Served(PartitionResponse.ConditionFailed _) ->
                                throw new IllegalStateException("there was no condition");
                        case Outcome.Failed(ApiError error, boolean nothingDone) -> {
                            if (nothingDone) {
                                failed(error);
                            } else {
                                failBatch(error);
                            }
                        }
                    }
                    oneDone();
                });
    }

    private void oneDone() {
        if (--unanswered == 0) {
            answer();
        }
    }

    private void written(
            KeyWrite write, PartitionResponse.Written written, ConsumedUnits consumedUnits) {
        write.processed = true;
        if (!write.table.schema().localIndexes().isEmpty()) {
            collectionBytes.put(collectionOf(write), written.collectionBytes());
        }
        TableWrites tableWrites = write.tableWrites;
        tableWrites.consumed =
                tableWrites.consumed.plus(CapacityReport.of(tableWrites.reference, consumedUnits));
    }

    /** A write that was refused for the load may succeed later, so it counts as unprocessed. */
    private void refused(ApiError error) {
        if (error instanceof ApiError.ProvisionedThroughputExceeded
                || error instanceof ApiError.Throttling
                || error instanceof ApiError.RequestLimitExceeded
                || error instanceof ApiError.ServiceUnavailable) {
            failed(error);
        } else {
            failBatch(error);
        }
    }

    private void failed(ApiError error) {
        if (firstError == null) {
            firstError = error;
        }
    }

    private void failBatch(ApiError error) {
        if (batchError == null) {
            batchError = error;
        }
    }

    /** Reports each written item collection once. */
    private void reportCollections() {
        if (request.returnItemCollectionMetrics() != ReturnItemCollectionMetrics.SIZE) {
            return;
        }
        for (KeyWrite write : writes) {
            Long bytes = collectionBytes.remove(collectionOf(write));
            if (bytes != null) {
                write.tableWrites.metrics.add(
                        CollectionMetrics.of(write.table, keyOrItem(write.requested), bytes));
            }
        }
    }

    private static List<Object> collectionOf(KeyWrite write) {
        String name = write.table.key().partitionKey().name();
        AttributeValue value = Objects.requireNonNull(keyOrItem(write.requested).get(name), name);
        return List.of(write.tableWrites.reference.given(), value);
    }

    private void answer() {
        if (batchError != null) {
            context.fail(batchError);
            return;
        }
        SequencedMap<String, List<WriteRequest>> unprocessed = new LinkedHashMap<>();
        boolean anyProcessed = false;
        for (KeyWrite write : writes) {
            if (write.processed) {
                anyProcessed = true;
            } else {
                unprocessed
                        .computeIfAbsent(
                                write.tableWrites.reference.given(), name -> new ArrayList<>())
                        .add(write.requested);
            }
        }
        if (!anyProcessed && firstError != null) {
            context.fail(firstError);
            return;
        }
        reportCollections();
        SequencedMap<String, List<ItemCollectionMetrics>> metrics = new LinkedHashMap<>();
        List<ConsumedCapacity> consumed = new ArrayList<>();
        for (TableWrites tableWrites : tables) {
            if (!tableWrites.metrics.isEmpty()) {
                metrics.put(tableWrites.reference.given(), tableWrites.metrics);
            }
            consumed.add(tableWrites.consumed);
        }
        context.answer(
                new BatchWriteItemResponse(
                        unprocessed,
                        metrics,
                        CapacityReport.of(request.returnConsumedCapacity(), consumed)));
    }
}
