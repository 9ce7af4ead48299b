package dev.stator.api.shapes;

import java.util.OptionalLong;

/** Throughput that a table or index can serve at once, in units per second. */
public record WarmThroughput(OptionalLong readUnitsPerSecond, OptionalLong writeUnitsPerSecond) {
    public static final WarmThroughput NONE =
            new WarmThroughput(OptionalLong.empty(), OptionalLong.empty());
}
