package dev.stator.api.shapes;

import dev.stator.protocol.admin.InsightsSummary;
import java.util.List;
import java.util.Optional;

/** A page of the tables and indexes for which Contributor Insights is enabled. */
public record ListContributorInsightsResponse(
        List<InsightsSummary> summaries, Optional<String> nextToken) implements ApiResponse {}
