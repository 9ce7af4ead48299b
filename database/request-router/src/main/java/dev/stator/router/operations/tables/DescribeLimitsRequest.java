package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;

/** Returns the quotas of the account (API reference, DescribeLimits). */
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
        context.authorize(IamResource.Wildcard.ALL);
        Quotas quotas = context.quotas();
        context.answer(
                new Response(
                        quotas.account().readUnits(),
                        quotas.account().writeUnits(),
                        quotas.table().readUnits(),
                        quotas.table().writeUnits()));
    }
}
