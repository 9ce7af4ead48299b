package dev.stator.core.operations.streams;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/**
 * Reads records of a shard.
 *
 * @param limit records at most
 */
public record GetRecordsRequest(String shardIterator, int limit) implements ApiRequest {
    /** What is taken where the request names none, and the most that it may name. */
    public static final int MAX_LIMIT = 1_000;

    @Override
    public Operation operation() {
        return Operation.GET_RECORDS;
    }

    @Override
    public void start(OperationContext context) {
        GetRecordsOperation.start(this, context);
    }
}
