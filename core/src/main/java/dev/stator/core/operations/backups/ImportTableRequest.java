package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.tables.CreateTableRequest;
import dev.stator.core.transfer.TransferSpec;
import java.util.Optional;

/** Creates a table and begins an import into it. */
public record ImportTableRequest(
        CreateTableRequest table, Optional<String> clientToken, TransferSpec.Import spec)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.IMPORT_TABLE;
    }

    @Override
    public void start(OperationContext context) {
        TransferOperations.importTable(this, context);
    }
}
