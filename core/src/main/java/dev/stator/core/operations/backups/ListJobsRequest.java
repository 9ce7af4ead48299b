package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/** An operator's request for the jobs of the cluster. */
public record ListJobsRequest() implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.LIST_JOBS;
    }

    @Override
    public void start(OperationContext context) {
        JobOperations.list(context);
    }
}
