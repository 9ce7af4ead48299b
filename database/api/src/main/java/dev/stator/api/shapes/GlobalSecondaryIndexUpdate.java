package dev.stator.api.shapes;

import java.util.Optional;

/**
 * One change of the global secondary indexes of a table. The operation checks that exactly one
 * action is given.
 */
public record GlobalSecondaryIndexUpdate(
        Optional<GlobalSecondaryIndex> create, Optional<Update> update, Optional<String> delete) {
    /** Changes the throughput of an index. */
    public record Update(String indexName, ThroughputSettings throughput) {}
}
