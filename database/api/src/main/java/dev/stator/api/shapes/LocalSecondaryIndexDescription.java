package dev.stator.api.shapes;

import java.util.List;

/** Describes an existing local secondary index. */
public record LocalSecondaryIndexDescription(
        String indexName,
        List<KeySchemaElement> keySchema,
        IndexProjection projection,
        long indexSizeBytes,
        long itemCount,
        String indexArn) {
    public LocalSecondaryIndexDescription {
        keySchema = List.copyOf(keySchema);
    }
}
