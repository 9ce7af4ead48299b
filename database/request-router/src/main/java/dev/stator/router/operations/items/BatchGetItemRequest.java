package dev.stator.router.operations.items;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.KeysAndAttributes;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
import java.util.Collections;
import java.util.SequencedMap;

/**
 * Reads items of any tables.
 *
 * @param requestItems what is asked, by table name or ARN as given
 */
public record BatchGetItemRequest(
        SequencedMap<String, KeysAndAttributes> requestItems,
        ReturnConsumedCapacity returnConsumedCapacity)
        implements ItemRequest {
    public BatchGetItemRequest {
        requestItems = Collections.unmodifiableSequencedMap(requestItems);
    }

    @Override
    public Operation operation() {
        return Operation.BATCH_GET_ITEM;
    }

    @Override
    public Collection<String> namedTables() {
        return requestItems.keySet();
    }

    @Override
    public void start(OperationContext context) {
        BatchGetItemOperation.start(this, context);
    }
}
