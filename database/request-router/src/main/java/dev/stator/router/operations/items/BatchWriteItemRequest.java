package dev.stator.router.operations.items;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SequencedMap;

/**
 * Puts and deletes items of any tables.
 *
 * @param requestItems what is asked, by table name or ARN as given
 */
public record BatchWriteItemRequest(
        SequencedMap<String, List<WriteRequest>> requestItems,
        ReturnConsumedCapacity returnConsumedCapacity,
        ReturnItemCollectionMetrics returnItemCollectionMetrics)
        implements ItemRequest {
    public BatchWriteItemRequest {
        requestItems = Collections.unmodifiableSequencedMap(requestItems);
    }

    @Override
    public Operation operation() {
        return Operation.BATCH_WRITE_ITEM;
    }

    @Override
    public Collection<String> namedTables() {
        return requestItems.keySet();
    }

    @Override
    public void start(OperationContext context) {
        BatchWriteItemOperation.start(this, context);
    }
}
