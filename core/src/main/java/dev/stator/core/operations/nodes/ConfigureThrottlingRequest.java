package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.ThrottlingChange;

/** An operator's request for the setting of throttling, after a change that may be empty. */
public record ConfigureThrottlingRequest(ThrottlingChange change) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.CONFIGURE_THROTTLING;
    }

    @Override
    public void start(OperationContext context) {
        ConfigureThrottlingOperation.start(this, context);
    }
}
