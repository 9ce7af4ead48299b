package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.Operation;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/** ListExports or ListImports. */
public record ListImportExportsRequest(
        ImportExportSpec.Kind kind,
        Optional<String> tableArn,
        Optional<String> nextToken,
        int limit)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return kind == ImportExportSpec.Kind.EXPORT
                ? Operation.LIST_EXPORTS
                : Operation.LIST_IMPORTS;
    }

    @Override
    public void start(OperationContext context) {
        ImportExportOperations.list(this, context);
    }
}
