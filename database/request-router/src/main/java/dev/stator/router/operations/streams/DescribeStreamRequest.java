package dev.stator.router.operations.streams;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/**
 * Tells of a stream and its shards.
 *
 * @param limit shards per page at most
 * @param exclusiveStartShardId the shards after this one
 * @param childrenOf a shard whose children alone are wanted
 */
public record DescribeStreamRequest(
        String streamArn,
        int limit,
        Optional<String> exclusiveStartShardId,
        Optional<String> childrenOf)
        implements ApiRequest {
    /** What is taken where the request names none, and the most that it may name. */
    public static final int MAX_LIMIT = 100;

    @Override
    public Operation operation() {
        return Operation.DESCRIBE_STREAM;
    }

    @Override
    public void start(OperationContext context) {
        DescribeStreamOperation.start(this, context);
    }
}
