package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.Operation;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/** Begins an export. */
public record ExportTableToPointInTimeRequest(
        String tableArn, Optional<String> clientToken, ImportExportSpec.Export spec)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.EXPORT_TABLE_TO_POINT_IN_TIME;
    }

    @Override
    public void start(OperationContext context) {
        ImportExportOperations.export(this, context);
    }
}
