package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/** Asks where Contributor Insights is enabled. */
public record ListContributorInsightsRequest(
        Optional<String> tableName, Optional<String> nextToken, int maxResults)
        implements ApiRequest {
    public static final int RESULTS_MAX = 100;

    @Override
    public Operation operation() {
        return Operation.LIST_CONTRIBUTOR_INSIGHTS;
    }

    @Override
    public void start(OperationContext context) {
        InsightsOperations.list(this, context);
    }
}
