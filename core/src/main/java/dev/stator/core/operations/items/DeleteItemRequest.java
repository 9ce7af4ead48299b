package dev.stator.core.operations.items;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ExpressionAttributes;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.WriteCondition;
import dev.stator.core.operations.api.WriteReturns;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.model.Item;

/** Deletes an item. */
public record DeleteItemRequest(
        String tableName,
        Item key,
        WriteCondition condition,
        ExpressionAttributes expressionAttributes,
        WriteReturns returns)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.DELETE_ITEM;
    }

    @Override
    public void start(OperationContext context) {
        DeleteItemOperation.start(this, context);
    }
}
