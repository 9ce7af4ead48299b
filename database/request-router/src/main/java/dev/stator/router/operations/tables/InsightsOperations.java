package dev.stator.router.operations.tables;

import dev.stator.api.rules.InsightsRules;
import dev.stator.api.shapes.ContributorInsightsResponse;
import dev.stator.api.shapes.ContributorInsightsResponse.Details;
import dev.stator.api.shapes.ContributorInsightsResponse.Status;
import dev.stator.api.shapes.ListContributorInsightsResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.Insights;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.InsightsSummary;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The operations of Contributor Insights, which turn the counting of hot keys on and off. */
public final class InsightsOperations {
    private InsightsOperations() {}

    public static void describe(
            DescribeContributorInsightsRequest request, OperationContext context) {
        find(
                context,
                authorize(context, request.tableName(), request.indexName()),
                table -> context.answer(described(table, request.indexName())));
    }

    private static TableReference authorize(
            OperationContext context, String given, Optional<String> indexName) {
        TableReference table = TableReference.parse(given);
        context.authorize(table.orIndex(indexName));
        return table;
    }

    private static void find(
            OperationContext context, TableReference table, Consumer<TableDescriptor> then) {
        table.checkControlAccess(context);
        ControlPlane.find(context, table.name(), then, context::fail);
    }

    private static ContributorInsightsResponse described(
            TableDescriptor table, Optional<String> indexName) {
        String index = InsightsRules.checked(table, indexName.orElse(Insights.OF_TABLE));
        Optional<Insights> insights = Optional.ofNullable(table.settings().insights().get(index));
        return new ContributorInsightsResponse(
                table.name(),
                indexName,
                insights.isPresent() ? Status.ENABLED : Status.DISABLED,
                insights.map(Insights::mode),
                insights.map(on -> new Details(rules(table, index, on), on.sinceMillis())));
    }

    private static List<String> rules(TableDescriptor table, String index, Insights insights) {
        boolean hasSortKey =
                table.schema()
                        .index(index)
                        .map(found -> !found.keySchema().sortKey().isEmpty())
                        .orElse(table.key().sortKey() != null);
        boolean countsAccess = insights.mode() == Insights.Mode.ACCESSED_AND_THROTTLED_KEYS;
        String resource = index.isEmpty() ? table.name() : table.name() + "-" + index;
        return Stream.of("PKC", "SKC", "PKT", "SKT")
                .filter(kind -> hasSortKey || kind.startsWith("P"))
                .filter(kind -> countsAccess || kind.endsWith("T"))
                .map(kind ->
                        "DynamoDBContributorInsights-"
                                + kind
                                + "-"
                                + resource
                                + "-"
                                + insights.sinceMillis())
                .toList();
    }

    /** To disable what is disabled needs no change, so it works below feature level 9 too. */
    public static void update(UpdateContributorInsightsRequest request, OperationContext context) {
        find(
                context,
                authorize(context, request.tableName(), request.indexName()),
                table -> {
                    ContributorInsightsResponse present = described(table, request.indexName());
                    if (request.mode().isEmpty() && present.mode().isEmpty()) {
                        context.answer(present);
                        return;
                    }
                    TableChange change =
                            new TableChange.InsightsSetting(
                                    request.indexName().orElse(Insights.OF_TABLE), request.mode());
                    ControlPlane.call(
                            context,
                            new AdminRequest.UpdateTable(context.accountId(), table.name(), change),
                            _ ->
                                    context.answer(
                                            new ContributorInsightsResponse(
                                                    table.name(),
                                                    request.indexName(),
                                                    request.mode().isPresent()
                                                            ? Status.ENABLING
                                                            : Status.DISABLING,
                                                    request.mode().or(present::mode),
                                                    Optional.empty())));
                });
    }

    public static void list(ListContributorInsightsRequest request, OperationContext context) {
        context.authorize(IamResource.Wildcard.ALL);
        String after = request.nextToken().orElse("");
        int limit = request.maxResults();
        if (request.tableName().isPresent()) {
            find(
                    context,
                    TableReference.parse(request.tableName().get()),
                    table -> answer(InsightsSummary.page(Stream.of(table), after, limit), context));
        } else {
            context.callAdmin(
                    new AdminRequest.ListInsights(context.accountId(), after, limit),
                    response -> answer(response, context));
        }
    }

    private static void answer(AdminResponse response, OperationContext context) {
        switch (response) {
            case AdminResponse.InsightsList(var summaries, boolean more) ->
                    context.answer(
                            new ListContributorInsightsResponse(
                                    summaries,
                                    more
                                            ? Optional.of(summaries.getLast().position())
                                            : Optional.empty()));
            case AdminResponse.Failed(ApiError error) -> context.fail(error);
            default -> ControlPlane.unexpected(context, response);
        }
    }
}
