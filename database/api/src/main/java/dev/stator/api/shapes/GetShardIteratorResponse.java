package dev.stator.api.shapes;

/** A place in a shard. */
public record GetShardIteratorResponse(String shardIterator) implements ApiResponse {}
