package dev.stator.core.operations.api;

import dev.stator.core.transfer.TransferSpec;
import java.util.List;
import java.util.Optional;

/** ListExports or ListImports. */
public record ListTransfersRequest(
        TransferSpec.Kind kind, Optional<String> tableArn, Optional<String> nextToken, int limit)
        implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }

    @Override
    public String operationName() {
        return kind == TransferSpec.Kind.EXPORT ? "ListExports" : "ListImports";
    }
}
