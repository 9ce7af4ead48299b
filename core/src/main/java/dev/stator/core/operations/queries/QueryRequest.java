package dev.stator.core.operations.queries;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.QueryKeyCondition;
import dev.stator.core.operations.api.RangeRead;
import dev.stator.core.operations.context.OperationContext;

/** Reads items of one partition key, in the order of their sort key. */
public record QueryRequest(
        String tableName, QueryKeyCondition keyCondition, boolean scanIndexForward, RangeRead read)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.QUERY;
    }

    @Override
    public void start(OperationContext context) {
        QueryOperation.start(this, context);
    }
}
