package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.Operation;
import dev.stator.protocol.importexport.TransferSpec;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;

/** DescribeExport or DescribeImport. */
public record DescribeTransferRequest(TransferSpec.Kind kind, String arn) implements ApiRequest {
    @Override
    public Operation operation() {
        return kind == TransferSpec.Kind.EXPORT
                ? Operation.DESCRIBE_EXPORT
                : Operation.DESCRIBE_IMPORT;
    }

    @Override
    public void start(OperationContext context) {
        TransferOperations.describe(this, context);
    }
}
