package dev.stator.router.operations.items;

import dev.stator.api.shapes.BatchGetItemResponse;
import dev.stator.api.shapes.KeysAndAttributes;
import dev.stator.model.Item;
import dev.stator.model.capacity.ConsumedCapacity;
import dev.stator.model.capacity.ReadKind;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.expression.Projection;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.context.FanOut;
import dev.stator.router.operations.context.ItemAccess;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.ExpressionForm;
import dev.stator.router.operations.expressions.Projections;
import dev.stator.router.operations.expressions.ScalarKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads up to a hundred items of any tables (API reference, BatchGetItem). Keys whose item could
 * not be read, or did not fit into the answer, come back as unprocessed; if none could be read, the
 * first error is the answer.
 */
public final class BatchGetItemOperation {
    static final int MAX_KEYS = 100;

    private final BatchGetItemRequest request;
    private final OperationContext context;
    private final List<TableReads> tables = new ArrayList<>();
    private final List<KeyRead> reads = new ArrayList<>();
    private final ResponseBudget budget = new ResponseBudget();
    private @Nullable ApiError firstError;

    private BatchGetItemOperation(BatchGetItemRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
    }

    /** The part of the request that is about one table. */
    private final class TableReads implements ItemAccess.Source {
        final TableReference reference;
        final KeysAndAttributes requested;
        final Optional<Projection> projection;
        ConsumedCapacity consumed;

        TableReads(String given, KeysAndAttributes requested, Optional<Projection> projection) {
            reference = TableReference.parse(given);
            this.requested = requested;
            this.projection = projection;
            consumed = ConsumedCapacity.none(given);
        }

        @Override
        public ItemAccess access() {
            return new ItemAccess(requested.keys(), request.returnConsumedCapacity())
                    .reading(Optional.empty(), projection);
        }
    }

    /** The read of one key. */
    private static final class KeyRead {
        final TableReads tableReads;
        final TableDescriptor table;
        final Item key;
        final PlacementKey placementKey;
        boolean processed;
        Optional<Item> item = Optional.empty();

        KeyRead(TableReads tableReads, TableDescriptor table, Item key) {
            this.tableReads = tableReads;
            this.table = table;
            this.key = key;
            placementKey = table.key().placementKey(key);
        }
    }

    public static void start(BatchGetItemRequest request, OperationContext context) {
        BatchGetItemOperation operation = new BatchGetItemOperation(request, context);
        operation.check();
        operation.tables.forEach(
                table -> context.authorize(context.operation().action(), table.reference, table));
        operation.findTables(0);
    }

    private void check() {
        if (request.requestItems().isEmpty()) {
            throw ApiException.validation(Messages.requestItemsRequired("BatchGetItem"));
        }
        checkForms();
        int keys = 0;
        for (Map.Entry<String, KeysAndAttributes> entry : request.requestItems().entrySet()) {
            KeysAndAttributes requested = entry.getValue();
            Optional<Projection> projection =
                    Projections.compile(requested.projection(), requested.expressionAttributes());
            tables.add(new TableReads(entry.getKey(), requested, projection));
            keys += requested.keys().size();
        }
        if (keys > MAX_KEYS) {
            throw ApiException.validation(Messages.tooManyItems("BatchGetItem"));
        }
        for (TableReads tableReads : tables) {
            if (tableReads.requested.hasDuplicateKeys()) {
                throw ApiException.validation(Messages.DUPLICATE_KEYS);
            }
        }
    }

    /** Refuses a mix of expressions and legacy parameters, even across tables. */
    private void checkForms() {
        Optional<String> expression = Optional.empty();
        Optional<List<String>> attributes = Optional.empty();
        for (KeysAndAttributes requested : request.requestItems().values()) {
            Projections.checkForm(requested.projection(), requested.expressionAttributes());
            expression = expression.or(requested.projection()::expression);
            attributes = attributes.or(requested.projection()::attributesToGet);
        }
        new ExpressionForm()
                .legacy("AttributesToGet", attributes)
                .expression("ProjectionExpression", expression)
                .check(dev.stator.api.shapes.ExpressionAttributes.NONE);
    }

    private void findTables(int index) {
        if (index == tables.size()) {
            FanOut.run(reads.size(), this::read, this::answer);
            return;
        }
        TableReads tableReads = tables.get(index);
        TableLookup.find(
                context,
                tableReads.reference,
                table -> {
                    addReads(tableReads, table);
                    findTables(index + 1);
                });
    }

    private void addReads(TableReads tableReads, TableDescriptor table) {
        tableReads.projection.ifPresent(kept -> ScalarKeys.check(table, kept.paths()));
        // A key that is written in two ways is read once, as DynamoDB does.
        for (Item key : new LinkedHashSet<>(tableReads.requested.keys())) {
            table.key().validateKey(key);
            reads.add(new KeyRead(tableReads, table, key));
        }
    }

    private void read(int index, Runnable whenDone) {
        KeyRead read = reads.get(index);
        if (budget.isFull(context.knownGroup(read.table, read.placementKey))) {
            whenDone.run();
            return;
        }
        PartitionRequest.Get get =
                new PartitionRequest.Get(
                        read.placementKey,
                        read.tableReads.requested.consistentRead(),
                        read.tableReads.projection);
        context.call(
                read.table,
                get.key(),
                get,
                outcome -> {
                    switch (outcome) {
                        case Outcome.Served(
                                        PartitionResponse.Got(
                                                Optional<Item> item,
                                                int sizeBytes)) ->
                                got(read, item, sizeBytes);
                        case Outcome.Served(PartitionResponse.Refused(ApiError error, int _)) ->
                                failed(error);
                        case Outcome.Failed(ApiError error, boolean ignored) -> failed(error);
                    }
                    whenDone.run();
                });
    }

    private void got(KeyRead read, Optional<Item> item, int sizeBytes) {
        if (!budget.take(context.knownGroup(read.table, read.placementKey), sizeBytes)) {
            return;
        }
        read.processed = true;
        read.item = item;
        read.tableReads.consumed =
                read.tableReads.consumed.plus(
                        CapacityReport.ofRead(
                                read.tableReads.reference,
                                sizeBytes,
                                ReadKind.of(read.tableReads.requested.consistentRead())));
    }

    private void failed(ApiError error) {
        if (firstError == null) {
            firstError = error;
        }
    }

    private void answer() {
        SequencedMap<String, List<Item>> responses = new LinkedHashMap<>();
        SequencedMap<String, List<Item>> unprocessed = new LinkedHashMap<>();
        boolean anyProcessed = false;
        for (KeyRead read : reads) {
            String table = read.tableReads.reference.given();
            if (read.processed) {
                anyProcessed = true;
                read.item.ifPresent(item ->
                        responses.computeIfAbsent(table, name -> new ArrayList<>()).add(item));
            } else {
                unprocessed.computeIfAbsent(table, name -> new ArrayList<>()).add(read.key);
            }
        }
        if (!anyProcessed && firstError != null) {
            context.fail(firstError);
            return;
        }
        answer(responses, unprocessed);
    }

    private void answer(
            SequencedMap<String, List<Item>> responses,
            SequencedMap<String, List<Item>> unprocessed) {
        SequencedMap<String, List<Item>> ofAllTables = new LinkedHashMap<>();
        SequencedMap<String, KeysAndAttributes> toRetry = new LinkedHashMap<>();
        List<ConsumedCapacity> consumed = new ArrayList<>();
        for (TableReads tableReads : tables) {
            String table = tableReads.reference.given();
            ofAllTables.put(table, responses.getOrDefault(table, Collections.emptyList()));
            List<Item> keys = unprocessed.get(table);
            if (keys != null) {
                toRetry.put(
                        table,
                        new KeysAndAttributes(
                                keys,
                                tableReads.requested.projection(),
                                tableReads.requested.consistentRead(),
                                tableReads.requested.expressionAttributes()));
            }
            consumed.add(tableReads.consumed);
        }
        context.answer(
                new BatchGetItemResponse(
                        ofAllTables,
                        toRetry,
                        CapacityReport.of(request.returnConsumedCapacity(), consumed)));
    }
}
