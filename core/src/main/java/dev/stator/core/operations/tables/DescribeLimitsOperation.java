package dev.stator.core.operations.tables;

import dev.stator.core.operations.api.DescribeLimitsResponse;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.Quotas;

/** Tells the quotas of the account (API reference, DescribeLimits). */
public final class DescribeLimitsOperation {
    private DescribeLimitsOperation() {}

    public static void start(OperationContext context) {
        Quotas quotas = context.quotas();
        context.answer(
                new DescribeLimitsResponse(
                        quotas.account().readUnits(),
                        quotas.account().writeUnits(),
                        quotas.table().readUnits(),
                        quotas.table().writeUnits()));
    }
}
