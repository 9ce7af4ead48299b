package dev.stator.api.rules;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.Insights;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.tables.TableChange;
import java.util.Optional;

/** The rules for turning Contributor Insights on and off for a table or an index. */
public final class InsightsRules {

    private InsightsRules() {}

    /** Returns the name if it is that of the table itself or of a global index. */
    public static String checked(TableDescriptor table, String indexName) {
        boolean isThere =
                table.schema().globalSecondaryIndexes().stream()
                        .anyMatch(index -> index.name().equals(indexName));
        if (!isThere && !indexName.equals(Insights.OF_TABLE)) {
            throw notFound(table, indexName);
        }
        return indexName;
    }

    private static ApiException notFound(TableDescriptor table, String indexName) {
        return new ApiException(
                new ApiError.ResourceNotFound(
                        Messages.RESOURCE_NOT_FOUND
                                + ": Index: "
                                + indexName
                                + " not found for table: "
                                + table.name()));
    }

    /** Returns the table with the setting changed. */
    static TableDescriptor changed(
            TableDescriptor table, TableChange.InsightsSetting change, long nowMillis) {
        String name = checked(table, change.indexName());
        if (change.mode().isPresent()
                && table.schema().index(name).orElse(null) instanceof SecondaryIndex.Global index
                && index.state().status() == IndexStatus.DELETING) {
            throw notFound(table, name);
        }
        Optional<Insights> present = Optional.ofNullable(table.settings().insights().get(name));
        if (present.map(Insights::mode).equals(change.mode())) {
            return table;
        }
        Insights wanted = change.mode().map(mode -> new Insights(mode, nowMillis)).orElse(null);
        return table.withSettings(table.settings().withInsights(name, wanted));
    }
}
