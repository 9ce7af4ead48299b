package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;

/**
 * A request of an operation whose feature is not built.
 *
 * @param resource what it is about, if that is no table: the name of a global table and the like
 */
public record UnbuiltRequest(
        Operation operation,
        Optional<String> tableName,
        Optional<String> indexName,
        Optional<String> resource)
        implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return tableName.stream().toList();
    }

    @Override
    public String operationName() {
        return operation.wireName();
    }
}
