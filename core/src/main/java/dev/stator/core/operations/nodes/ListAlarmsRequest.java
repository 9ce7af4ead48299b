package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;

/** Asks for the alarms of all nodes. Only operators have this operation. */
public record ListAlarmsRequest() implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.LIST_ALARMS;
    }

    @Override
    public void start(OperationContext context) {
        WatchOperations.listAlarms(context);
    }
}
