package dev.stator.api.shapes;

import dev.stator.model.table.Insights;
import java.util.List;
import java.util.Optional;

/**
 * The answer of DescribeContributorInsights and UpdateContributorInsights.
 *
 * @param mode empty where it is disabled
 * @param details present only if DescribeContributorInsights finds it enabled
 */
public record ContributorInsightsResponse(
        String tableName,
        Optional<String> indexName,
        Status status,
        Optional<Insights.Mode> mode,
        Optional<Details> details)
        implements ApiResponse {
    /** The names are those of the API. */
    public enum Status {
        ENABLING,
        ENABLED,
        DISABLING,
        DISABLED
    }

    /** The names that DynamoDB would give its CloudWatch rules, and the time of the last change. */
    public record Details(List<String> rules, long lastUpdateMillis) {}
}
