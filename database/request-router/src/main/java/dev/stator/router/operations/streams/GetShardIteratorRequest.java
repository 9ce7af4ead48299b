package dev.stator.router.operations.streams;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Asks for a position in a shard from which GetRecords reads.
 *
 * @param timestampMillis since 1970
 */
public record GetShardIteratorRequest(
        String streamArn,
        String shardId,
        ShardIteratorType shardIteratorType,
        Optional<String> sequenceNumber,
        OptionalLong timestampMillis)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.GET_SHARD_ITERATOR;
    }

    @Override
    public void start(OperationContext context) {
        GetShardIteratorOperation.start(this, context);
    }
}
