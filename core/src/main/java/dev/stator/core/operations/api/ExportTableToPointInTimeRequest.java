package dev.stator.core.operations.api;

import dev.stator.core.transfer.TransferSpec;
import java.util.List;
import java.util.Optional;

/** Begins an export. */
public record ExportTableToPointInTimeRequest(
        String tableArn, Optional<String> clientToken, TransferSpec.Export spec)
        implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of(tableArn);
    }
}
