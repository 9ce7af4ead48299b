package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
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
    public Operation operation() {
        return Operation.RESTORE_ARCHIVED_TABLE;
    }

    @Override
    public void start(OperationContext context) {
        RestoreOperations.restore(this, context);
    }
}
