package dev.stator.api.shapes;

import java.util.List;

/** A local secondary index as a request specifies it. */
public record LocalSecondaryIndex(
        String indexName, List<KeySchemaElement> keySchema, IndexProjection projection) {
    public LocalSecondaryIndex {
        keySchema = List.copyOf(keySchema);
    }
}
