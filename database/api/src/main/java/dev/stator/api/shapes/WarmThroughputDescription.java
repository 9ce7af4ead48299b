package dev.stator.api.shapes;

import dev.stator.model.table.TableStatus;
import java.util.OptionalLong;

/**
 * The throughput that a table or index can serve immediately, in units per second. During creation,
 * only the requested values are shown.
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
