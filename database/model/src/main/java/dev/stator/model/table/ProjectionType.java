package dev.stator.model.table;

import dev.stator.generator.Tag;

/** Which attributes an index holds (API reference, Projection). */
public enum ProjectionType {
    @Tag(0)
    ALL,
    @Tag(1)
    KEYS_ONLY,
    @Tag(2)
    INCLUDE
}
