package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.RestoreOverrides;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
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
