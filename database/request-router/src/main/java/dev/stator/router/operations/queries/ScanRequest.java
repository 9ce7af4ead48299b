package dev.stator.router.operations.queries;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.RangeRead;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;

/** Reads a table or index, or one of {@code totalSegments} parts of it. */
public record ScanRequest(
        String tableName, OptionalInt segment, OptionalInt totalSegments, RangeRead read)
        implements ItemRequest {
    @Override
    public Operation operation() {
        return Operation.SCAN;
    }

    @Override
    public Collection<String> namedTables() {
        return List.of(tableName);
    }

    @Override
    public void start(OperationContext context) {
        ScanOperation.start(this, context);
    }
}
