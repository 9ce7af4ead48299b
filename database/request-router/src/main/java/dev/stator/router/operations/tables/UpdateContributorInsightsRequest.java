package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.table.Insights;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/** Enables Contributor Insights in a mode, or disables it if there is none. */
public record UpdateContributorInsightsRequest(
        String tableName, Optional<String> indexName, Optional<Insights.Mode> mode)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.UPDATE_CONTRIBUTOR_INSIGHTS;
    }

    @Override
    public void start(OperationContext context) {
        InsightsOperations.update(this, context);
    }
}
