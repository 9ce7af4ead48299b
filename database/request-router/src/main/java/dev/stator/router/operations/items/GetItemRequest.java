package dev.stator.router.operations.items;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.Item;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
import java.util.List;

/** Reads one item. {@code expressionAttributes} has no values: the API has none here. */
public record GetItemRequest(
        String tableName,
        Item key,
        ReadProjection projection,
        boolean consistentRead,
        ExpressionAttributes expressionAttributes,
        ReturnConsumedCapacity returnConsumedCapacity)
        implements ItemRequest {
    @Override
    public Operation operation() {
        return Operation.GET_ITEM;
    }

    @Override
    public Collection<String> namedTables() {
        return List.of(tableName);
    }

    @Override
    public void start(OperationContext context) {
        GetItemOperation.start(this, context);
    }
}
