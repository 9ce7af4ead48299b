package dev.stator.api.shapes;

/** A position in a shard. */
public record GetShardIteratorResponse(String shardIterator) implements ApiResponse {}
