package dev.stator.router.operations.streams;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/**
 * Describes a stream and its shards.
 *
 * @param limit the maximum number of shards in a page
 * @param exclusiveStartShardId the page begins after this shard
 * @param childrenOf restricts the page to this shard's children
 */
public record DescribeStreamRequest(
        String streamArn,
        int limit,
        Optional<String> exclusiveStartShardId,
        Optional<String> childrenOf)
        implements ApiRequest {
    /** The default limit, and also the highest. */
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
