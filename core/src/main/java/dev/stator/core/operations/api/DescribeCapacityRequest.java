package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;

/**
 * Asks, for an operator, what tables have consumed and were refused lately.
 *
 * @param seconds how far back
 * @param limit the most tables and indexes in the answer
 * @param keys the most keys in each ranking
 */
public record DescribeCapacityRequest(
        Optional<String> accountId, Optional<String> tableName, int seconds, int limit, int keys)
        implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
