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

/** Creates an item or replaces it as a whole. */
public record PutItemRequest(
        String tableName,
        Item item,
        WriteCondition condition,
        ExpressionAttributes expressionAttributes,
        WriteReturns returns)
        implements ItemRequest {
    @Override
    public Operation operation() {
        return Operation.PUT_ITEM;
    }

    @Override
    public Collection<String> namedTables() {
        return List.of(tableName);
    }

    @Override
    public void start(OperationContext context) {
        PutItemOperation.start(this, context);
    }
}
