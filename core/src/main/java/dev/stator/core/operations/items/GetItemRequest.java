package dev.stator.core.operations.items;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ExpressionAttributes;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.ReadProjection;
import dev.stator.core.operations.api.ReturnConsumedCapacity;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.model.Item;

/** Reads one item. {@code expressionAttributes} has no values: the API has none here. */
public record GetItemRequest(
        String tableName,
        Item key,
        ReadProjection projection,
        boolean consistentRead,
        ExpressionAttributes expressionAttributes,
        ReturnConsumedCapacity returnConsumedCapacity)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.GET_ITEM;
    }

    @Override
    public void start(OperationContext context) {
        GetItemOperation.start(this, context);
    }
}
