package dev.stator.core.operations.items;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.KeysAndAttributes;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.ReturnConsumedCapacity;
import dev.stator.core.operations.context.OperationContext;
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
        implements ApiRequest {
    public BatchGetItemRequest {
        requestItems = Collections.unmodifiableSequencedMap(requestItems);
    }

    @Override
    public Operation operation() {
        return Operation.BATCH_GET_ITEM;
    }

    @Override
    public void start(OperationContext context) {
        BatchGetItemOperation.start(this, context);
    }
}
