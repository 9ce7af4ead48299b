package dev.stator.model.table;

import dev.stator.generator.Signed;
import dev.stator.model.error.ThrottlingReason.Access;

/** Capacity units per second, as a request asks for them. */
public record ProvisionedThroughput(@Signed long readUnits, @Signed long writeUnits) {
    /** What on-demand tables report. */
    public static final ProvisionedThroughput NONE = new ProvisionedThroughput(0, 0);

    public long units(Access access) {
        return access == Access.READ ? readUnits : writeUnits;
    }
}
