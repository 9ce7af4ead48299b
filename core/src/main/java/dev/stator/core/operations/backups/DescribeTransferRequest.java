package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.transfer.TransferSpec;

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
