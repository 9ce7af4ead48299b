package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/**
 * Asks for the groups of partitions and their members. No operation of the service: operators' own.
 *
 * @param after the groups after this one; zero for the first
 */
public record ListGroupsRequest(long after, int limit) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.LIST_GROUPS;
    }

    @Override
    public void start(OperationContext context) {
        NodeOperations.list(this, context);
    }
}
