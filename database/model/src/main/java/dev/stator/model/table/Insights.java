package dev.stator.model.table;

import dev.stator.generator.Tag;

/**
 * The setting of Contributor Insights for a table or a global index, while it is enabled.
 *
 * @param sinceMillis when it was enabled, or got this mode
 */
public record Insights(Mode mode, long sinceMillis) {
    /** The name under which a table's settings hold the table's own entry. No index has it. */
    public static final String OF_TABLE = "";

    /** Which keys are counted. The names are those of the API. */
    public enum Mode {
        @Tag(0)
        THROTTLED_KEYS,
        @Tag(1)
        ACCESSED_AND_THROTTLED_KEYS
    }
}
