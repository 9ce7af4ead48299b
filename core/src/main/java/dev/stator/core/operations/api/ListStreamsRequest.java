package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;

/**
 * Lists streams in the order of their tables' names.
 *
 * @param tableName of one table only, where it is given; no ARN
 * @param limit streams per page at most
 */
public record ListStreamsRequest(
        Optional<String> tableName, Optional<String> exclusiveStartStreamArn, int limit)
        implements StreamsRequest {
    /** What is taken where the request names none, and the most that it may name. */
    public static final int MAX_LIMIT = 100;

    @Override
    public List<String> tableNames() {
        return tableName.stream().toList();
    }
}
