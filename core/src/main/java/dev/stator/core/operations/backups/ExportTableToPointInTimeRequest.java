package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.transfer.TransferSpec;
import java.util.Optional;

/** Begins an export. */
public record ExportTableToPointInTimeRequest(
        String tableArn, Optional<String> clientToken, TransferSpec.Export spec)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.EXPORT_TABLE_TO_POINT_IN_TIME;
    }

    @Override
    public void start(OperationContext context) {
        TransferOperations.export(this, context);
    }
}
