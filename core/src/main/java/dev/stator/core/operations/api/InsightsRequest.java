package dev.stator.core.operations.api;

/** A request of one of the operations of Contributor Insights. */
public sealed interface InsightsRequest extends ApiRequest
        permits DescribeContributorInsightsRequest,
                ListContributorInsightsRequest,
                UpdateContributorInsightsRequest {}
