package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Asks for a place in a shard from which GetRecords reads.
 *
 * @param timestampMillis since 1970
 */
public record GetShardIteratorRequest(
        String streamArn,
        String shardId,
        ShardIteratorType shardIteratorType,
        Optional<String> sequenceNumber,
        OptionalLong timestampMillis)
        implements StreamsRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
