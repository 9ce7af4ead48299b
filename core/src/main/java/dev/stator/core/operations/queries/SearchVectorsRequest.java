package dev.stator.core.operations.queries;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ExpressionAttributes;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.ReadProjection;
import dev.stator.core.operations.api.ReturnConsumedCapacity;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.model.AttributeValue;
import java.util.List;
import java.util.Optional;

/** Finds the entries of a vector index that are nearest to a vector. */
public record SearchVectorsRequest(
        String tableName,
        String indexName,
        List<AttributeValue> searchVector,
        int topK,
        Optional<String> conditionExpression,
        ReadProjection projection,
        ExpressionAttributes expressionAttributes,
        ReturnConsumedCapacity returnConsumedCapacity)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.SEARCH_VECTORS;
    }

    @Override
    public void start(OperationContext context) {
        SearchVectorsOperation.start(this, context);
    }
}
