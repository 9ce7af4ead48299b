package dev.stator.core.operations.api;

import dev.stator.core.transfer.TransferSpec;
import java.util.List;

/** DescribeExport or DescribeImport. */
public record DescribeTransferRequest(TransferSpec.Kind kind, String arn) implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }

    @Override
    public String operationName() {
        return kind == TransferSpec.Kind.EXPORT ? "DescribeExport" : "DescribeImport";
    }
}
