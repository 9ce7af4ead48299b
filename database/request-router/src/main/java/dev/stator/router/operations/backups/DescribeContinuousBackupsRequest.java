package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;

/** Describes the continuous backups of a table. */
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
