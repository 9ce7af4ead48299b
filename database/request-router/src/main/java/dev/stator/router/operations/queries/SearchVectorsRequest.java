package dev.stator.router.operations.queries;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.AttributeValue;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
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
        implements ItemRequest {
    @Override
    public Operation operation() {
        return Operation.SEARCH_VECTORS;
    }

    @Override
    public Collection<String> namedTables() {
        return List.of(tableName);
    }

    @Override
    public void start(OperationContext context) {
        SearchVectorsOperation.start(this, context);
    }
}
