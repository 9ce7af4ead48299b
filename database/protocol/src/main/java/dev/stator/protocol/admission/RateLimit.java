package dev.stator.protocol.admission;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.Throughput;

/**
 * The rate at which a table or a global index may be read or written.
 *
 * @param unitsPerSecond zero if every request is throttled
 * @param burstSeconds for how many seconds unused capacity is kept
 * @param cause the reason that a throttled client gets
 */
public record RateLimit(long unitsPerSecond, int burstSeconds, Limit cause) {

    /**
     * Returns the limit of a table or index, whatever the mode. On demand it is the least of the
     * owner's maximum, the account's quota for a table, and the warm throughput, which follows
     * twice the peak.
     *
     * @param throughput of the table, or of one of its global indexes
     */
    public static RateLimit of(
            Throttling throttling, TableDescriptor table, Throughput throughput, Access access) {
        boolean isProvisioned = table.settings().billing().mode() == BillingMode.PROVISIONED;
        if (ThrottlingTag.of(table) == ThrottlingTag.ALWAYS) {
            return new RateLimit(
                    0, 0, isProvisioned ? Limit.PROVISIONED_THROUGHPUT : Limit.KEY_RANGE);
        }
        int burstSeconds = throttling.setting().burstSeconds();
        if (isProvisioned) {
            return new RateLimit(
                    throughput.provisioned().units(access),
                    burstSeconds,
                    Limit.PROVISIONED_THROUGHPUT);
        }
        long warm = throughput.warm().units(access);
        long quota = throttling.setting().quotasOf(table.accountId()).table().units(access);
        Long maximum = throughput.limits().units(access);
        if (maximum != null && maximum <= Math.min(warm, quota)) {
            return new RateLimit(maximum, burstSeconds, Limit.MAX_ON_DEMAND);
        }
        // Warm throughput and quota are ceilings. A burst would lift them for minutes.
        return quota <= warm
                ? new RateLimit(quota, 0, Limit.ACCOUNT)
                : new RateLimit(warm, 0, Limit.KEY_RANGE);
    }
}
