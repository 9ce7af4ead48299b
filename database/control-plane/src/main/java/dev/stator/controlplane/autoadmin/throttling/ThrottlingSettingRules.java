package dev.stator.controlplane.autoadmin.throttling;

import dev.stator.model.error.ApiException;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.protocol.throttling.ThrottlingChange;
import dev.stator.protocol.throttling.ThrottlingChange.Parameter;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.Map;
import java.util.TreeMap;

/** Validates an operator's change of the throttling setting, and applies it. */
final class ThrottlingSettingRules {
    /**
     * This many accounts can have quotas of their own. The setting is one item, and one message.
     */
    static final int ACCOUNTS_MAX = 1_000;

    private static final long UNITS_MAX = 1_000_000_000L;
    private static final long BURST_SECONDS_MAX = 3_600;
    private static final long DOUBLING_SECONDS_MAX = 86_400;

    private ThrottlingSettingRules() {}

    /**
     * Returns the next version of the setting.
     *
     * @throws ApiException if a value is out of range
     */
    static ThrottlingSetting apply(ThrottlingSetting before, ThrottlingChange change) {
        change.values().forEach(ThrottlingSettingRules::check);
        ThrottlingSetting base =
                change.resets() && change.accountId().isEmpty()
                        ? ThrottlingSetting.DEFAULT
                        : before;
        Quotas common = base.quotas();
        TreeMap<String, Quotas> accounts = new TreeMap<>(before.accountQuotas());
        if (change.accountId().isPresent()) {
            changeAccount(accounts, change.accountId().get(), common, change);
        } else {
            common = changed(common, change);
        }
        return new ThrottlingSetting(
                before.version() + 1,
                change.mode().or(base::mode),
                changed(
                        base.partitionCaps(),
                        change,
                        Parameter.PARTITION_READ_UNITS,
                        Parameter.PARTITION_WRITE_UNITS),
                (int) change.valueOr(Parameter.BURST_SECONDS, base.burstSeconds()),
                (int) change.valueOr(Parameter.DOUBLING_SECONDS, base.doublingSeconds()),
                common,
                accounts);
    }

    private static void check(ThrottlingChange.Value value) {
        long min = value.parameter() == Parameter.BURST_SECONDS ? 0 : 1;
        long max =
                switch (value.parameter()) {
                    case BURST_SECONDS -> BURST_SECONDS_MAX;
                    case DOUBLING_SECONDS -> DOUBLING_SECONDS_MAX;
                    default -> UNITS_MAX;
                };
        if (value.number() < min || value.number() > max) {
            throw ApiException.validation(
                    "%s must be between %d and %d, not %d"
                            .formatted(value.parameter().member(), min, max, value.number()));
        }
    }

    private static void changeAccount(
            Map<String, Quotas> accounts,
            String accountId,
            Quotas common,
            ThrottlingChange change) {
        if (!change.values().stream().allMatch(value -> isQuota(value.parameter()))
                || change.mode().isPresent()) {
            throw ApiException.validation(
                    "An account has only quotas of its own: mode, partition units, burst and doubling are set for the whole cluster");
        }
        if (change.resets()) {
            accounts.remove(accountId);
        }
        if (!change.values().isEmpty()) {
            accounts.put(accountId, changed(accounts.getOrDefault(accountId, common), change));
        }
        if (accounts.size() > ACCOUNTS_MAX) {
            throw ApiException.validation(
                    "At most %d accounts can have quotas of their own: reset those of another account"
                            .formatted(ACCOUNTS_MAX));
        }
    }

    private static boolean isQuota(Parameter parameter) {
        return switch (parameter) {
            case TABLE_READ_UNITS, TABLE_WRITE_UNITS, ACCOUNT_READ_UNITS, ACCOUNT_WRITE_UNITS ->
                    true;
            case PARTITION_READ_UNITS, PARTITION_WRITE_UNITS, BURST_SECONDS, DOUBLING_SECONDS ->
                    false;
        };
    }

    private static Quotas changed(Quotas quotas, ThrottlingChange change) {
        return new Quotas(
                changed(
                        quotas.table(),
                        change,
                        Parameter.TABLE_READ_UNITS,
                        Parameter.TABLE_WRITE_UNITS),
                changed(
                        quotas.account(),
                        change,
                        Parameter.ACCOUNT_READ_UNITS,
                        Parameter.ACCOUNT_WRITE_UNITS));
    }

    private static ProvisionedThroughput changed(
            ProvisionedThroughput units, ThrottlingChange change, Parameter read, Parameter write) {
        return new ProvisionedThroughput(
                change.valueOr(read, units.readUnits()), change.valueOr(write, units.writeUnits()));
    }
}
