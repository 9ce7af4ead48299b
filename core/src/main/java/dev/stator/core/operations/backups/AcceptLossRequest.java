package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/** Gives up a lost backup, or the lost moments of a table. Only operators have this operation. */
public record AcceptLossRequest(String id) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.ACCEPT_LOSS;
    }

    @Override
    public void start(OperationContext context) {
        ArchiveOperations.accept(id, context);
    }
}
