package dev.stator.core.operations.api;

import dev.stator.core.availability.AvailabilityReport;

/**
 * Answers DescribeAvailability.
 *
 * @param subjects how many subjects are listed at most
 */
public record AvailabilityResponse(AvailabilityReport report, int subjects)
        implements ApiResponse {}
