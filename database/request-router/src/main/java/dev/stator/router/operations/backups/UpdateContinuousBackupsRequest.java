package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;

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
