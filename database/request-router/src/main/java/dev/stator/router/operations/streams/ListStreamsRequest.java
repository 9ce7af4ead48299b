package dev.stator.router.operations.streams;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/**
 * Lists streams in the order of their tables' names, and the newest of a table first.
 *
 * @param tableName of one table only, where it is given; no ARN
 * @param limit streams per page at most
 */
public record ListStreamsRequest(
        Optional<String> tableName, Optional<String> exclusiveStartStreamArn, int limit)
        implements ApiRequest {
    /** What is taken where the request names none, and the most that it may name. */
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
