package dev.stator.api.shapes;

import java.util.List;

/** A global secondary index as a request specifies it. */
public record GlobalSecondaryIndex(
        String indexName,
        List<KeySchemaElement> keySchema,
        IndexProjection projection,
        ThroughputSettings throughput) {
    public GlobalSecondaryIndex {
        keySchema = List.copyOf(keySchema);
    }
}
