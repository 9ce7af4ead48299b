package dev.stator.core.operations.tables;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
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
