package dev.stator.core.wire;

import dev.stator.model.table.ProvisionedThroughput;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What operators have set with {@code stator admin throttling}. It is an item of the system group,
 * which auto-admin sends to every node.
 *
 * @param version rises with every change; zero until the first
 * @param mode empty where the configuration of each node decides
 * @param partitionCaps the units a second that one replica serves
 * @param burstSeconds for how many seconds a table keeps its unused capacity
 * @param doublingSeconds the time in which the capacity of an on-demand table doubles at most
 * @param quotas of the accounts that have none of their own
 */
public record ThrottlingSetting(
        long version,
        Optional<ThrottlingMode> mode,
        ProvisionedThroughput partitionCaps,
        int burstSeconds,
        int doublingSeconds,
        Quotas quotas,
        SortedMap<String, Quotas> accountQuotas) {
    /** The values of the service. */
    public static final ThrottlingSetting DEFAULT =
            new ThrottlingSetting(
                    0,
                    Optional.empty(),
                    new ProvisionedThroughput(3_000, 1_000),
                    300,
                    1_800,
                    Quotas.DEFAULT,
                    new TreeMap<>());

    public ThrottlingSetting {
        accountQuotas = Collections.unmodifiableSortedMap(new TreeMap<>(accountQuotas));
    }

    public Quotas quotasOf(String accountId) {
        return accountQuotas.getOrDefault(accountId, quotas);
    }

    public ThrottlingSetting withPartitionCaps(ProvisionedThroughput caps) {
        return new ThrottlingSetting(
                version, mode, caps, burstSeconds, doublingSeconds, quotas, accountQuotas);
    }

    public ThrottlingSetting withBurstSeconds(int seconds) {
        return new ThrottlingSetting(
                version, mode, partitionCaps, seconds, doublingSeconds, quotas, accountQuotas);
    }
}
