package dev.stator.router.operations.items;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ItemUpdate;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.Item;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
import java.util.List;

/** Changes an item, or creates it. */
public record UpdateItemRequest(
        String tableName,
        Item key,
        ItemUpdate update,
        WriteCondition condition,
        ExpressionAttributes expressionAttributes,
        WriteReturns returns)
        implements ItemRequest {
    @Override
    public Operation operation() {
        return Operation.UPDATE_ITEM;
    }

    @Override
    public Collection<String> namedTables() {
        return List.of(tableName);
    }

    @Override
    public void start(OperationContext context) {
        UpdateItemOperation.start(this, context);
    }
}
