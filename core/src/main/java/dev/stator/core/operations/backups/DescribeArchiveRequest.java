package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/**
 * Asks for the state of the archive. Only operators have this operation.
 *
 * @param checksObjects whether the archivist is to begin reading all objects now
 */
public record DescribeArchiveRequest(boolean checksObjects) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.DESCRIBE_ARCHIVE;
    }

    @Override
    public void start(OperationContext context) {
        ArchiveOperations.describe(checksObjects, context);
    }
}
