package dev.stator.model.table;

import dev.stator.generator.Signed;
import dev.stator.model.error.ThrottlingReason.Access;
import org.jspecify.annotations.Nullable;

/**
 * The limits that a user set for an on-demand table or index (API reference, OnDemandThroughput),
 * in request units per second; null where there is none.
 */
public record ThroughputLimits(
        @Signed @Nullable Long readUnits, @Signed @Nullable Long writeUnits) {
    public static final ThroughputLimits NONE = new ThroughputLimits(null, null);

    public @Nullable Long units(Access access) {
        return access == Access.READ ? readUnits : writeUnits;
    }
}
