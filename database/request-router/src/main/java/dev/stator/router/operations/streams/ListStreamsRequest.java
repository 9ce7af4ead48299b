package dev.stator.router.operations.streams;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/**
 * Lists streams in the order of their tables' names, and the newest of a table first.
 *
 * @param tableName restricts the list to one table; not an ARN
 * @param limit the maximum number of streams in a page
 */
public record ListStreamsRequest(
        Optional<String> tableName, Optional<String> exclusiveStartStreamArn, int limit)
        implements ApiRequest {
    /** The default limit, and also the highest. */
    public static final int MAX_LIMIT = 100;

    @Override
    public Operation operation() {
        return Operation.LIST_STREAMS;
    }

    @Override
    public void start(OperationContext context) {
        ListStreamsOperation.start(this, context);
    }
}
