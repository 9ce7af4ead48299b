package dev.stator.protocol.admin;

import dev.stator.model.table.Insights;
import dev.stator.model.table.TableDescriptor;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A table or global index for which Contributor Insights is enabled.
 *
 * @param indexName {@link Insights#OF_TABLE} for the table itself
 */
public record InsightsSummary(String tableName, String indexName, Insights.Mode mode) {
    /** Returns the first entries of these tables after a position. */
    public static AdminResponse.InsightsList page(
            Stream<TableDescriptor> tables, String after, int limit) {
        List<InsightsSummary> found =
                tables.flatMap(InsightsSummary::of)
                        .filter(summary -> summary.position().compareTo(after) > 0)
                        .sorted(Comparator.comparing(InsightsSummary::position))
                        .limit(limit + 1L)
                        .toList();
        boolean more = found.size() > limit;
        return new AdminResponse.InsightsList(more ? found.subList(0, limit) : found, more);
    }

    private static Stream<InsightsSummary> of(TableDescriptor table) {
        return table.settings().insights().entrySet().stream()
                .map(entry ->
                        new InsightsSummary(table.name(), entry.getKey(), entry.getValue().mode()));
    }

    /** Returns a text that sorts by table and index. The blank sorts below all letters of names. */
    public String position() {
        return tableName + " " + indexName;
    }
}
