package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/** Tells of the continuous backups of a table. */
public record DescribeContinuousBackupsRequest(String tableName) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.DESCRIBE_CONTINUOUS_BACKUPS;
    }

    @Override
    public void start(OperationContext context) {
        ContinuousBackups.describe(this, context);
    }
}
