package dev.stator.protocol.admission;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.model.table.ThroughputChanges;
import dev.stator.model.table.ThroughputLimits;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.protocol.throttling.ThrottlingMode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds a new or changed table to the quotas of its account (API reference, DescribeLimits). Only
 * numbers that rise are examined, so a table that is above a quota can still be lowered.
 */
public final class QuotaRules {
    private static final String GUIDE =
            " Refer to the Amazon DynamoDB Developer Guide for current limits and how to request higher limits.";
    private static final Throughput NOTHING =
            new Throughput(
                    ProvisionedThroughput.NONE,
                    ThroughputChanges.NONE,
                    ThroughputLimits.NONE,
                    ProvisionedThroughput.NONE);

    private final Quotas quotas;
    private final Access access;

    /** "Read" or "Write", as the members of the API have it. */
    private final String word;

    private QuotaRules(Quotas quotas, Access access) {
        this.quotas = quotas;
        this.access = access;
        this.word = access == Access.READ ? "Read" : "Write";
    }

    /**
     * Returns why the table cannot be as it is wanted; always empty where it is not throttled.
     *
     * @param ofAccount all present tables of its account, which include the table unless it is new
     */
    public static Optional<ApiError> refusal(
            Throttling throttling, TableDescriptor wanted, Stream<TableDescriptor> ofAccount) {
        if (throttling.modeOf(wanted) != ThrottlingMode.PROVISIONED) {
            return Optional.empty();
        }
        List<TableDescriptor> present =
                ofAccount.filter(table -> table.status() != TableStatus.DELETING).toList();
        Quotas quotas = throttling.setting().quotasOf(wanted.accountId());
        return new QuotaRules(quotas, Access.READ)
                .refusal(wanted, present)
                .or(() -> new QuotaRules(quotas, Access.WRITE).refusal(wanted, present))
                .map(ApiError.LimitExceeded::new);
    }

    private Optional<String> refusal(TableDescriptor wanted, List<TableDescriptor> present) {
        Optional<TableDescriptor> before =
                present.stream().filter(table -> table.name().equals(wanted.name())).findFirst();
        Optional<String> refusal =
                ofThroughput(
                        before.map(QuotaRules::throughputOf).orElse(NOTHING),
                        throughputOf(wanted),
                        Optional.empty());
        for (SecondaryIndex.Global index : wanted.schema().globalIndexes()) {
            Throughput old =
                    before.flatMap(table -> table.schema().index(index.name())).orElse(null)
                                    instanceof SecondaryIndex.Global known
                            ? known.throughput()
                            : NOTHING;
            refusal =
                    refusal.or(
                            () -> ofThroughput(old, index.throughput(), Optional.of(index.name())));
        }
        return refusal.or(() -> ofAccount(before, wanted, present));
    }

    private Optional<String> ofThroughput(
            Throughput before, Throughput wanted, Optional<String> index) {
        long quota = quotas.table().units(access);
        long provisioned = wanted.provisioned().units(access);
        if (provisioned > Math.max(quota, before.provisioned().units(access))) {
            String kind = index.isPresent() ? "index" : "table";
            return Optional.of(
                    "The requested %sCapacityUnits%s, %d, is above the per %s maximum for the account in this cluster. Per %s maximum: %d.%s"
                            .formatted(
                                    word,
                                    index.map(name -> " for index " + name).orElse(""),
                                    provisioned,
                                    kind,
                                    kind,
                                    quota,
                                    GUIDE));
        }
        if (maximum(wanted) > Math.max(quota, maximum(before))) {
            return aboveTableQuota(
                    "Max" + word + "RequestUnits for OnDemandThroughput",
                    index.map(name -> "index : " + name));
        }
        long granted = Math.max(before.warm().units(access), wanted.defaultWarm().units(access));
        return wanted.warm().units(access) > Math.max(quota, granted)
                ? aboveTableQuota(
                        word + "UnitsPerSecond for WarmThroughput",
                        index.map(name -> "index " + name))
                : Optional.empty();
    }

    private long maximum(Throughput throughput) {
        Long units = throughput.limits().units(access);
        return units == null ? 0 : units;
    }

    private Optional<String> aboveTableQuota(String member, Optional<String> index) {
        return Optional.of(
                "Subscriber limit exceeded: Requested %s for %s exceeds TableMax%sCapacityUnits of the account in this cluster"
                        .formatted(member, index.orElse("table"), word));
    }

    private Optional<String> ofAccount(
            Optional<TableDescriptor> before,
            TableDescriptor wanted,
            List<TableDescriptor> present) {
        long quota = quotas.account().units(access);
        long reserved = present.stream().mapToLong(this::provisioned).sum();
        long own = before.map(this::provisioned).orElse(0L);
        long requested = provisioned(wanted);
        if (requested <= own || reserved - own + requested <= quota) {
            return Optional.empty();
        }
        String member = word + "CapacityUnits";
        String ofTable =
                before.isPresent()
                        ? " Current %s provisioned for the table and indexes: %d."
                                .formatted(member, own)
                        : "";
        return Optional.of(
                "This request would have caused the %s limit to be exceeded for the account in this cluster. Current %s reserved by the account: %d. Limit: %d.%s Requested: %d.%s"
                        .formatted(member, member, reserved, quota, ofTable, requested, GUIDE));
    }

    /** Returns the provision of a table and its global indexes, which is zero on demand. */
    private long provisioned(TableDescriptor table) {
        return throughputOf(table).provisioned().units(access)
                + table.schema().globalIndexes().stream()
                        .mapToLong(index -> index.throughput().provisioned().units(access))
                        .sum();
    }

    private static Throughput throughputOf(TableDescriptor table) {
        return table.settings().billing().throughput();
    }
}
