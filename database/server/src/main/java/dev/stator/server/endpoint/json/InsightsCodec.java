package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ContributorInsightsResponse;
import dev.stator.api.shapes.ListContributorInsightsResponse;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.Insights;
import dev.stator.protocol.admin.InsightsSummary;
import dev.stator.router.operations.tables.DescribeContributorInsightsRequest;
import dev.stator.router.operations.tables.ListContributorInsightsRequest;
import dev.stator.router.operations.tables.UpdateContributorInsightsRequest;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;

/**
 * Reads and writes the JSON of DescribeContributorInsights, UpdateContributorInsights and
 * ListContributorInsights.
 */
final class InsightsCodec {
    private enum InsightsAction {
        ENABLE,
        DISABLE
    }

    private static final EnumMember<InsightsAction> ACTION =
            new EnumMember<>("contributorInsightsAction", List.of(InsightsAction.values()));
    private static final EnumMember<Insights.Mode> MODE =
            new EnumMember<>("contributorInsightsMode", List.of(Insights.Mode.values()));
    private static final NumberMember MAX_RESULTS =
            new NumberMember("maxResults", 0, ListContributorInsightsRequest.RESULTS_MAX);
    private static final Pattern POSITION = Pattern.compile("[\\w.-]{3,255} [\\w.-]{0,255}");

    private InsightsCodec() {}

    static DescribeContributorInsightsRequest readDescribe(RequestReader in) {
        String tableName = null;
        String indexName = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "IndexName" -> indexName = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        String name = TableNames.required(tableName);
        Violations violations = new Violations();
        TableNames.checkControlPlane(name, violations);
        violations.throwIfAny();
        UnbuiltCodec.checkLength("IndexName", indexName);
        return new DescribeContributorInsightsRequest(name, Optional.ofNullable(indexName));
    }

    static UpdateContributorInsightsRequest readUpdate(RequestReader in) {
        String tableName = null;
        String indexName = null;
        String action = null;
        String mode = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "IndexName" -> indexName = in.string();
                case "ContributorInsightsAction" -> action = in.string();
                case "ContributorInsightsMode" -> mode = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        String name = TableNames.required(tableName);
        Violations violations = new Violations();
        TableNames.checkControlPlane(name, violations);
        if (action == null) {
            violations.addNull("contributorInsightsAction");
        }
        boolean enables =
                ACTION.check(action, InsightsAction.DISABLE, violations) == InsightsAction.ENABLE;
        Insights.Mode wanted =
                MODE.check(mode, Insights.Mode.ACCESSED_AND_THROTTLED_KEYS, violations);
        violations.throwIfAny();
        UnbuiltCodec.checkLength("IndexName", indexName);
        return new UpdateContributorInsightsRequest(
                name,
                Optional.ofNullable(indexName),
                enables ? Optional.of(wanted) : Optional.empty());
    }

    static ListContributorInsightsRequest readList(RequestReader in) {
        String tableName = null;
        String token = null;
        Integer maxResults = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "NextToken" -> token = in.string();
                case "MaxResults" -> maxResults = in.integer();
                default -> in.skip();
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        if (tableName != null) {
            TableNames.checkControlPlane(tableName, violations);
        }
        MAX_RESULTS.check(maxResults, violations);
        violations.throwIfAny();
        return new ListContributorInsightsRequest(
                Optional.ofNullable(tableName),
                Optional.ofNullable(token)
                        .filter(text -> !text.isEmpty())
                        .map(InsightsCodec::position),
                maxResults == null || maxResults == 0
                        ? ListContributorInsightsRequest.RESULTS_MAX
                        : maxResults);
    }

    /**
     * Returns the list position in a NextToken. The token has a slash in place of the space, so
     * that it needs no quotes in a shell.
     */
    private static String position(String token) {
        String position = token.replace('/', ' ');
        if (!POSITION.matcher(position).matches()) {
            throw ApiException.validation("The provided NextToken is invalid");
        }
        return position;
    }

    static void write(ContributorInsightsResponse response, JsonGenerator out) {
        out.writeStringProperty("TableName", response.tableName());
        StringsWriter.writeOptional("IndexName", response.indexName(), out);
        out.writeStringProperty("ContributorInsightsStatus", response.status().name());
        StringsWriter.writeOptional(
                "ContributorInsightsMode", response.mode().map(Enum::name), out);
        response.details()
                .ifPresent(details -> {
                    StringsWriter.write("ContributorInsightsRuleList", details.rules(), out);
                    StringsWriter.writeTime("LastUpdateDateTime", details.lastUpdateMillis(), out);
                });
    }

    static void write(ListContributorInsightsResponse response, JsonGenerator out) {
        out.writeArrayPropertyStart("ContributorInsightsSummaries");
        for (InsightsSummary summary : response.summaries()) {
            out.writeStartObject();
            out.writeStringProperty("TableName", summary.tableName());
            if (!summary.indexName().equals(Insights.OF_TABLE)) {
                out.writeStringProperty("IndexName", summary.indexName());
            }
            out.writeStringProperty("ContributorInsightsStatus", "ENABLED");
            out.writeStringProperty("ContributorInsightsMode", summary.mode().name());
            out.writeEndObject();
        }
        out.writeEndArray();
        StringsWriter.writeOptional(
                "NextToken", response.nextToken().map(position -> position.replace(' ', '/')), out);
    }
}
