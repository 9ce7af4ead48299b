package dev.stator.api.shapes;

import dev.stator.model.table.StreamViewType;
import java.util.List;
import java.util.Optional;

/**
 * A stream as DescribeStream returns it.
 *
 * @param keySchema of the table
 * @param lastEvaluatedShardId present if more shards follow
 */
public record StreamDescription(
        ListStreamsResponse.Stream stream,
        Settings settings,
        List<KeySchemaElement> keySchema,
        List<Shard> shards,
        Optional<String> lastEvaluatedShardId) {
    public StreamDescription {
        keySchema = List.copyOf(keySchema);
        shards = List.copyOf(shards);
    }

    /** The state of a stream. */
    public enum Status {
        ENABLING,
        ENABLED,
        DISABLING,
        DISABLED
    }

    /**
     * The stream's status and settings.
     *
     * @param createdAtMillis since 1970
     */
    public record Settings(Status status, StreamViewType viewType, long createdAtMillis) {}

    /**
     * A shard.
     *
     * @param parentShardId the shard that this one continues; it may no longer exist
     * @param endingSequenceNumber absent as long as the shard is open
     */
    public record Shard(
            String shardId,
            Optional<String> parentShardId,
            String startingSequenceNumber,
            Optional<String> endingSequenceNumber) {}
}
