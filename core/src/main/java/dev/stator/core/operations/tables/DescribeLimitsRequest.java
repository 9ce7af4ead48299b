package dev.stator.core.operations.tables;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.IamResource;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.Quotas;

/** Tells the quotas of the account (API reference, DescribeLimits). */
public record DescribeLimitsRequest() implements ApiRequest {
    /** Quotas in capacity units per second. */
    public record Response(
            long accountMaxReadCapacityUnits,
            long accountMaxWriteCapacityUnits,
            long tableMaxReadCapacityUnits,
            long tableMaxWriteCapacityUnits)
            implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.DESCRIBE_LIMITS;
    }

    @Override
    public void start(OperationContext context) {
        context.bind(IamResource.Wildcard.ALL);
        Quotas quotas = context.quotas();
        context.answer(
                new Response(
                        quotas.account().readUnits(),
                        quotas.account().writeUnits(),
                        quotas.table().readUnits(),
                        quotas.table().writeUnits()));
    }
}
