package dev.stator.core.operations.api;

import java.util.List;

/**
 * Reads records of a shard.
 *
 * @param limit records at most
 */
public record GetRecordsRequest(String shardIterator, int limit) implements StreamsRequest {
    /** What is taken where the request names none, and the most that it may name. */
    public static final int MAX_LIMIT = 1_000;

    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
