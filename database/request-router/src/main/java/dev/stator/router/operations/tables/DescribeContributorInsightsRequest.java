package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/** Asks for the setting of Contributor Insights of a table or a global index. */
public record DescribeContributorInsightsRequest(String tableName, Optional<String> indexName)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.DESCRIBE_CONTRIBUTOR_INSIGHTS;
    }

    @Override
    public void start(OperationContext context) {
        InsightsOperations.describe(this, context);
    }
}
