package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.ScrubOrder;

/**
 * Asks for the scrubs of one page of groups, and passes an order on. Only operators have this
 * operation.
 */
public record ListScrubsRequest(ListGroupsRequest page, ScrubOrder order) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.LIST_SCRUBS;
    }

    @Override
    public void start(OperationContext context) {
        NodeOperations.list(this, context);
    }
}
