package dev.stator.router.operations.transactions;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.TransactGetItem;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
import java.util.List;

/** Reads up to a hundred items of any tables, all as they were at one point in time. */
public record TransactGetItemsRequest(
        List<TransactGetItem> transactItems, ReturnConsumedCapacity returnConsumedCapacity)
        implements ItemRequest {
    public TransactGetItemsRequest {
        transactItems = List.copyOf(transactItems);
    }

    @Override
    public Operation operation() {
        return Operation.TRANSACT_GET_ITEMS;
    }

    @Override
    public Collection<String> namedTables() {
        return transactItems.stream().map(TransactGetItem::tableName).toList();
    }

    @Override
    public void start(OperationContext context) {
        TransactGetItemsOperation.start(this, context);
    }
}
