package dev.stator.core.operations.queries;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.RangeRead;
import dev.stator.core.operations.context.OperationContext;
import java.util.OptionalInt;

/** Reads a table or index, or one of {@code totalSegments} parts of it. */
public record ScanRequest(
        String tableName, OptionalInt segment, OptionalInt totalSegments, RangeRead read)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.SCAN;
    }

    @Override
    public void start(OperationContext context) {
        ScanOperation.start(this, context);
    }
}
