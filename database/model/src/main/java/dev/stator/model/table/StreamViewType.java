package dev.stator.model.table;

import dev.stator.generator.Tag;

/** What a stream record holds (API reference, StreamSpecification). */
public enum StreamViewType {
    @Tag(1)
    NEW_IMAGE,
    @Tag(2)
    OLD_IMAGE,
    @Tag(3)
    NEW_AND_OLD_IMAGES,
    @Tag(0)
    KEYS_ONLY
}
