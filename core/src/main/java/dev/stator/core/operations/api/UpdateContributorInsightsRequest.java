package dev.stator.core.operations.api;

import dev.stator.model.table.Insights;
import java.util.List;
import java.util.Optional;

/** Enables Contributor Insights in a mode, or disables it if there is none. */
public record UpdateContributorInsightsRequest(
        String tableName, Optional<String> indexName, Optional<Insights.Mode> mode)
        implements InsightsRequest {
    @Override
    public List<String> tableNames() {
        return List.of(tableName);
    }
}
