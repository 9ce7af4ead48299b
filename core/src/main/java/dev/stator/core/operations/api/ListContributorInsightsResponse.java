package dev.stator.core.operations.api;

import dev.stator.core.wire.InsightsSummary;
import java.util.List;
import java.util.Optional;

/** A page of the tables and indexes for which Contributor Insights is enabled. */
public record ListContributorInsightsResponse(
        List<InsightsSummary> summaries, Optional<String> nextToken) implements ApiResponse {}
