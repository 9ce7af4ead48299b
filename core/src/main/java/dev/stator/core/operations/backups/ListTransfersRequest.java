package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.transfer.TransferSpec;
import java.util.Optional;

/** ListExports or ListImports. */
public record ListTransfersRequest(
        TransferSpec.Kind kind, Optional<String> tableArn, Optional<String> nextToken, int limit)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return kind == TransferSpec.Kind.EXPORT ? Operation.LIST_EXPORTS : Operation.LIST_IMPORTS;
    }

    @Override
    public void start(OperationContext context) {
        TransferOperations.list(this, context);
    }
}
