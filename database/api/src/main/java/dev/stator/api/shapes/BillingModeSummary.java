package dev.stator.api.shapes;

import dev.stator.model.table.BillingMode;
import java.util.OptionalLong;

/** A table's billing mode. It is present only if the table is or was on-demand. */
public record BillingModeSummary(
        BillingMode billingMode, OptionalLong lastUpdateToPayPerRequestMillis) {}
