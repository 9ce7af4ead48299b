package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/** Asks what has become of nodes and groups. No operation of the service: operators' own. */
public record ListEventsRequest() implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.LIST_EVENTS;
    }

    @Override
    public void start(OperationContext context) {
        NodeOperations.listEvents(context);
    }
}
