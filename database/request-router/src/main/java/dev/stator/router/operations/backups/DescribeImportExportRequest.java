package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.Operation;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;

/** DescribeExport or DescribeImport. */
public record DescribeImportExportRequest(ImportExportSpec.Kind kind, String arn)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return kind == ImportExportSpec.Kind.EXPORT
                ? Operation.DESCRIBE_EXPORT
                : Operation.DESCRIBE_IMPORT;
    }

    @Override
    public void start(OperationContext context) {
        ImportExportOperations.describe(this, context);
    }
}
