package dev.stator.core.operations.api;

import dev.stator.core.wire.HeatMap;

/** The answer to DescribeHeat. */
public record HeatResponse(HeatMap map) implements ApiResponse {}
