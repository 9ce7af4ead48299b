package dev.stator.api.shapes;

import dev.stator.model.table.TableStatus;
import java.util.OptionalLong;

/**
 * What a table or index can serve at once, in units per second; of what is being made, only what
 * was asked for is told.
 *
 * @param status that of the table or index
 */
public record WarmThroughputDescription(
        OptionalLong readUnitsPerSecond, OptionalLong writeUnitsPerSecond, TableStatus status) {
    public WarmThroughputDescription(
            long readUnitsPerSecond, long writeUnitsPerSecond, TableStatus status) {
        this(OptionalLong.of(readUnitsPerSecond), OptionalLong.of(writeUnitsPerSecond), status);
    }
}
