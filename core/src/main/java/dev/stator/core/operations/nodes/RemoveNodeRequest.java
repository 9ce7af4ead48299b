package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/**
 * Takes a node out of the cluster that has lost its replicas to others. No operation of the
 * service: operators' own.
 */
public record RemoveNodeRequest(String nodeName) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.REMOVE_NODE;
    }

    @Override
    public void start(OperationContext context) {
        NodeOperations.remove(this, context);
    }
}
