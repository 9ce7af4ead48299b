package dev.stator.router.operations.items;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.Item;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
import java.util.List;

/** Deletes an item. */
public record DeleteItemRequest(
        String tableName,
        Item key,
        WriteCondition condition,
        ExpressionAttributes expressionAttributes,
        WriteReturns returns)
        implements ItemRequest {
    @Override
    public Operation operation() {
        return Operation.DELETE_ITEM;
    }

    @Override
    public Collection<String> namedTables() {
        return List.of(tableName);
    }

    @Override
    public void start(OperationContext context) {
        DeleteItemOperation.start(this, context);
    }
}
