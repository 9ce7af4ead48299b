package dev.stator.router.operations.queries;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.QueryKeyCondition;
import dev.stator.api.shapes.RangeRead;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
import java.util.List;

/** Reads items of one partition key, in the order of their sort key. */
public record QueryRequest(
        String tableName, QueryKeyCondition keyCondition, boolean scanIndexForward, RangeRead read)
        implements ItemRequest {
    @Override
    public Operation operation() {
        return Operation.QUERY;
    }

    @Override
    public Collection<String> namedTables() {
        return List.of(tableName);
    }

    @Override
    public void start(OperationContext context) {
        QueryOperation.start(this, context);
    }
}
