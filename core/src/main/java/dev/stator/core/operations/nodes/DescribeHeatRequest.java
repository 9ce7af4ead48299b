package dev.stator.core.operations.nodes;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;

/** An operator asks for the requests of partitions over time. */
public record DescribeHeatRequest(AdminRequest.DescribeHeat question) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.DESCRIBE_HEAT;
    }

    @Override
    public void start(OperationContext context) {
        NodeOperations.describe(this, context);
    }
}
