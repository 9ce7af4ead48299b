package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/**
 * Changes the point-in-time recovery of a table.
 *
 * @param periodDays zero disables it
 */
public record UpdateContinuousBackupsRequest(String tableName, int periodDays)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.UPDATE_CONTINUOUS_BACKUPS;
    }

    @Override
    public void start(OperationContext context) {
        ContinuousBackups.update(this, context);
    }
}
