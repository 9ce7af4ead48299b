package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;

/**
 * An operator's restore of any table that the archive has.
 *
 * @param accountId of both tables; empty for the operator's own
 */
public record RestoreArchivedTableRequest(
        Optional<String> accountId, String tableName, String targetTableName, long atMillis)
        implements ApiRequest {

    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
