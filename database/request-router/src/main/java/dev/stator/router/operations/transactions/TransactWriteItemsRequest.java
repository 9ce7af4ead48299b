package dev.stator.router.operations.transactions;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.TransactWriteItem;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Writes up to a hundred items of any tables, all of them or none.
 *
 * @param clientRequestToken the idempotency token
 */
public record TransactWriteItemsRequest(
        List<TransactWriteItem> transactItems,
        Optional<String> clientRequestToken,
        ReturnConsumedCapacity returnConsumedCapacity,
        ReturnItemCollectionMetrics returnItemCollectionMetrics)
        implements ItemRequest {
    public TransactWriteItemsRequest {
        transactItems = List.copyOf(transactItems);
    }

    @Override
    public Operation operation() {
        return Operation.TRANSACT_WRITE_ITEMS;
    }

    @Override
    public Collection<String> namedTables() {
        return transactItems.stream().map(TransactWriteItem::tableName).toList();
    }

    @Override
    public void start(OperationContext context) {
        TransactWriteItemsOperation.start(this, context);
    }
}
