package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/**
 * Asks for the partitions of all tables. No operation of the service: operators' own.
 *
 * @param after the group of the last one that is known; zero for the first
 */
public record ListPartitionsRequest(long after) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.LIST_PARTITIONS;
    }

    @Override
    public void start(OperationContext context) {
        NodeOperations.list(this, context);
    }
}
