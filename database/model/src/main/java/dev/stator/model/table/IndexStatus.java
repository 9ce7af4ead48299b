package dev.stator.model.table;

import dev.stator.generator.Tag;

/** The status of a global secondary index (API reference, GlobalSecondaryIndexDescription). */
public enum IndexStatus {
    @Tag(0)
    CREATING,
    @Tag(1)
    UPDATING,
    @Tag(2)
    DELETING,
    @Tag(3)
    ACTIVE
}
