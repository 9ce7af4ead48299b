package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/** An operator's request to cancel a job. */
public record CancelJobRequest(long id) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.CANCEL_JOB;
    }

    @Override
    public void start(OperationContext context) {
        JobOperations.cancel(this, context);
    }
}
