package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/**
 * Lets a node that is dead lose its replicas to others at once. No operation of the service:
 * operators' own.
 */
public record ReplaceNodeRequest(String nodeName) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.REPLACE_NODE;
    }

    @Override
    public void start(OperationContext context) {
        NodeOperations.replace(this, context);
    }
}
