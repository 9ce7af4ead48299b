package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;

/**
 * Restores a table as a new one.
 *
 * @param source a name or an ARN
 * @param atMillis empty for the latest restorable time
 */
public record RestoreTableToPointInTimeRequest(
        String source, String targetTableName, Optional<Long> atMillis, RestoreOverrides overrides)
        implements ApiRequest {

    @Override
    public List<String> tableNames() {
        return List.of(source, targetTableName);
    }
}
