package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.RestoreOverrides;
import dev.stator.core.operations.context.OperationContext;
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
    public Operation operation() {
        return Operation.RESTORE_TABLE_TO_POINT_IN_TIME;
    }

    @Override
    public void start(OperationContext context) {
        RestoreOperations.restore(this, context);
    }
}
