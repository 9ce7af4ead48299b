package dev.stator.model.table;

import dev.stator.generator.Tag;

/** The storage class of a table; kept and reported, it changes no price here. */
public enum TableClass {
    @Tag(0)
    STANDARD,
    @Tag(1)
    STANDARD_INFREQUENT_ACCESS
}
