package dev.stator.api.shapes;

import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexStatus;
import java.util.List;
import java.util.Optional;

/** A vector index as a request specifies it. */
public record VectorIndex(
        String indexName,
        String attribute,
        int dimensions,
        DistanceFunction distance,
        List<Element> searchSchema,
        IndexProjection projection) {
    /** A SearchSchemaElementType. */
    public enum ElementType {
        HASH,
        INLINE_FILTER
    }

    /** An element of the SearchSchema. */
    public record Element(String attributeName, ElementType type) {}

    /** One of the VectorIndexUpdates. The operation checks that it has exactly one action. */
    public record Update(Optional<VectorIndex> create, Optional<String> delete) {}

    /**
     * Describes an existing vector index.
     *
     * @param backfilling present while it is being created
     */
    public record Description(
            VectorIndex index,
            IndexStatus status,
            Optional<Boolean> backfilling,
            long sizeBytes,
            long itemCount,
            String arn) {}
}
