package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/**
 * Lets a node lose its replicas to others, or get some again. No operation of the service:
 * operators' own.
 */
public record DrainNodeRequest(String nodeName, boolean drains) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.DRAIN_NODE;
    }

    @Override
    public void start(OperationContext context) {
        NodeOperations.drain(this, context);
    }
}
