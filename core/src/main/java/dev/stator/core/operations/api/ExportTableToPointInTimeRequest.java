package dev.stator.core.operations.api;

import java.util.Optional;
import dev.stator.core.transfer.TransferSpec;
import java.util.List;

/** Begins an export. */
public record ExportTableToPointInTimeRequest(
        String tableArn, Optional<String> clientToken, TransferSpec.Export spec)
        implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of(tableArn);
    }
}
