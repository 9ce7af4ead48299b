package dev.stator.core.operations.items;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ExpressionAttributes;
import dev.stator.core.operations.api.ItemUpdate;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.WriteCondition;
import dev.stator.core.operations.api.WriteReturns;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.model.Item;

/** Changes an item, or creates it. */
public record UpdateItemRequest(
        String tableName,
        Item key,
        ItemUpdate update,
        WriteCondition condition,
        ExpressionAttributes expressionAttributes,
        WriteReturns returns)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.UPDATE_ITEM;
    }

    @Override
    public void start(OperationContext context) {
        UpdateItemOperation.start(this, context);
    }
}
