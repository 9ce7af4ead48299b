package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;

/** Asks where Contributor Insights is enabled. */
public record ListContributorInsightsRequest(
        Optional<String> tableName, Optional<String> nextToken, int maxResults)
        implements InsightsRequest {
    public static final int RESULTS_MAX = 100;

    @Override
    public List<String> tableNames() {
        return tableName.stream().toList();
    }
}
