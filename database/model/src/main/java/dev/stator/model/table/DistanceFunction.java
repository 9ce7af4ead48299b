package dev.stator.model.table;

import dev.stator.generator.Tag;

/** How a vector index compares vectors. A lower distance is nearer under each function. */
public enum DistanceFunction {
    @Tag(0)
    COSINE,
    @Tag(1)
    DOT_PRODUCT,
    @Tag(2)
    EUCLIDEAN;

    /** Returns the Score of the API, which for a dot product is higher for nearer vectors. */
    public double scoreOf(double distance) {
        return this == DOT_PRODUCT ? 0.0 - distance : distance;
    }
}
