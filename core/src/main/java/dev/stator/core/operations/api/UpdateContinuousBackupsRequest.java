package dev.stator.core.operations.api;

import java.util.List;

/**
 * Changes the point-in-time recovery of a table.
 *
 * @param periodDays zero disables it
 */
public record UpdateContinuousBackupsRequest(String tableName, int periodDays)
        implements ApiRequest {

    @Override
    public List<String> tableNames() {
        return List.of(tableName);
    }
}
