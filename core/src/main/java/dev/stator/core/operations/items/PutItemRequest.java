package dev.stator.core.operations.items;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ExpressionAttributes;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.WriteCondition;
import dev.stator.core.operations.api.WriteReturns;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.model.Item;

/** Creates an item or replaces it as a whole. */
public record PutItemRequest(
        String tableName,
        Item item,
        WriteCondition condition,
        ExpressionAttributes expressionAttributes,
        WriteReturns returns)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.PUT_ITEM;
    }

    @Override
    public void start(OperationContext context) {
        PutItemOperation.start(this, context);
    }
}
