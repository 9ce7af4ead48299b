package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.Operation;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.tables.CreateTableRequest;
import java.util.Optional;

/** Creates a table and begins an import into it. */
public record ImportTableRequest(
        CreateTableRequest table, Optional<String> clientToken, ImportExportSpec.Import spec)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.IMPORT_TABLE;
    }

    @Override
    public void start(OperationContext context) {
        ImportExportOperations.importTable(this, context);
    }
}
