package dev.stator.protocol.partitions;

import dev.stator.generator.Tag;

/** Whether a partition should split, judged by its requests or its size. */
public enum SplitVerdict {
    /** It is not hot, or not for long enough. */
    @Tag(0)
    CALM,
    /** It is hot, and both parts would get requests. */
    @Tag(1)
    SPLIT_FOR_HEAT,
    /** One item or item collection has the load. A split can only take its neighbours away. */
    @Tag(2)
    HOT_KEY,
    /** The requests move along the keys: one part would get all of them. */
    @Tag(3)
    SEQUENTIAL,
    @Tag(4)
    SPLIT_FOR_SIZE
}
