package dev.stator.simulator.plant;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.StreamDescription;
import java.util.List;
import java.util.Optional;

/** Hides each stream shard's parent from a consumer. */
public final class ForgetsParents {
    private ForgetsParents() {}

    public static ApiResponse in(ApiResponse response) {
        if (!(response instanceof DescribeStreamResponse(StreamDescription stream))) {
            return response;
        }
        List<StreamDescription.Shard> orphans =
                stream.shards().stream()
                        .map(shard ->
                                new StreamDescription.Shard(
                                        shard.shardId(),
                                        Optional.empty(),
                                        shard.startingSequenceNumber(),
                                        shard.endingSequenceNumber()))
                        .toList();
        return new DescribeStreamResponse(
                new StreamDescription(
                        stream.stream(),
                        stream.settings(),
                        stream.keySchema(),
                        orphans,
                        stream.lastEvaluatedShardId()));
    }
}
