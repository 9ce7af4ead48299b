package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/**
 * Asks for the nodes of the cluster. No operation of the service: operators' own.
 *
 * @param withoutControlPlane asks only whom the node hears, which needs no quorum
 */
public record ListNodesRequest(boolean withoutControlPlane) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.LIST_NODES;
    }

    @Override
    public void start(OperationContext context) {
        NodeOperations.list(this, context);
    }
}
