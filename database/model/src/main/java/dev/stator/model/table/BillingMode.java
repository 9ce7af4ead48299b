package dev.stator.model.table;

import dev.stator.generator.Tag;

/** How the capacity of a table is bounded and charged (API reference, BillingMode). */
public enum BillingMode {
    @Tag(0)
    PROVISIONED,
    @Tag(1)
    PAY_PER_REQUEST
}
