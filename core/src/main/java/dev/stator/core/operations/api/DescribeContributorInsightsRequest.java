package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;

/** Asks for the setting of Contributor Insights of a table or a global index. */
public record DescribeContributorInsightsRequest(String tableName, Optional<String> indexName)
        implements InsightsRequest {
    @Override
    public List<String> tableNames() {
        return List.of(tableName);
    }
}
