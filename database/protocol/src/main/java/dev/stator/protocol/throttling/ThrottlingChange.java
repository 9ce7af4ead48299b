package dev.stator.protocol.throttling;

import dev.stator.generator.Tag;
import java.util.List;
import java.util.Optional;

/**
 * An operator's change of the {@link ThrottlingSetting}.
 *
 * @param accountId the account whose quotas change; empty for those of all accounts without their
 *     own
 * @param resets whether the account's own quotas are dropped first; without an account, whether all
 *     else returns to its default first
 */
public record ThrottlingChange(
        Optional<ThrottlingMode> mode,
        Optional<String> accountId,
        boolean resets,
        List<Value> values) {
    public ThrottlingChange {
        values = List.copyOf(values);
    }

    /** The numbers of the setting. */
    public enum Parameter {
        @Tag(0)
        PARTITION_READ_UNITS("PartitionReadUnits"),
        @Tag(1)
        PARTITION_WRITE_UNITS("PartitionWriteUnits"),
        @Tag(2)
        BURST_SECONDS("BurstSeconds"),
        @Tag(3)
        DOUBLING_SECONDS("DoublingSeconds"),
        @Tag(4)
        TABLE_READ_UNITS("TableReadUnits"),
        @Tag(5)
        TABLE_WRITE_UNITS("TableWriteUnits"),
        @Tag(6)
        ACCOUNT_READ_UNITS("AccountReadUnits"),
        @Tag(7)
        ACCOUNT_WRITE_UNITS("AccountWriteUnits");

        private final String member;

        Parameter(String member) {
            this.member = member;
        }

        /** Returns its name in the JSON of operators. */
        public String member() {
            return member;
        }
    }

    public record Value(Parameter parameter, long number) {}

    public boolean changesNothing() {
        return mode.isEmpty() && !resets && values.isEmpty();
    }

    /** Returns the number that this change gives the parameter, or else the present one. */
    public long valueOr(Parameter parameter, long present) {
        return values.stream()
                .filter(value -> value.parameter() == parameter)
                .mapToLong(Value::number)
                .findFirst()
                .orElse(present);
    }
}
