package dev.stator.core.operations.transactions;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.ReturnConsumedCapacity;
import dev.stator.core.operations.api.TransactGetItem;
import dev.stator.core.operations.context.OperationContext;
import java.util.List;

/** Reads up to a hundred items of any tables, all as they were at one moment. */
public record TransactGetItemsRequest(
        List<TransactGetItem> transactItems, ReturnConsumedCapacity returnConsumedCapacity)
        implements ApiRequest {
    public TransactGetItemsRequest {
        transactItems = List.copyOf(transactItems);
    }

    @Override
    public Operation operation() {
        return Operation.TRANSACT_GET_ITEMS;
    }

    @Override
    public void start(OperationContext context) {
        TransactGetItemsOperation.start(this, context);
    }
}
