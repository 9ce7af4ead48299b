package dev.stator.protocol.throttling;

import dev.stator.model.table.ProvisionedThroughput;

/**
 * The quotas of an account, in units a second (API reference, DescribeLimits).
 *
 * @param table bounds each table and each global index, in both billing modes
 * @param account bounds the sum over all provisioned tables and their global indexes
 */
public record Quotas(ProvisionedThroughput table, ProvisionedThroughput account) {
    /** The quotas with which an account of DynamoDB begins. */
    public static final Quotas DEFAULT =
            new Quotas(
                    new ProvisionedThroughput(40_000, 40_000),
                    new ProvisionedThroughput(80_000, 80_000));
}
