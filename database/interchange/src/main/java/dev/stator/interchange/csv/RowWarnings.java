package dev.stator.interchange.csv;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.WarningSink;
import java.util.function.Supplier;

/**
 * Counts the rows that deserve one kind of warning, and reports only the first few individually.
 */
final class RowWarnings {
    private static final int NAMED_MAX = 5;

    private final Diagnostic kind;
    private final WarningSink warnings;
    private long count;

    /**
     * @param kind completes "N rows in all"
     */
    RowWarnings(Diagnostic kind, WarningSink warnings) {
        this.kind = kind;
        this.warnings = warnings;
    }

    void add(CsvRow row, Supplier<Diagnostic> what) {
        count++;
        if (count <= NAMED_MAX) {
            warnings.warn(what.get().withPrefix("line " + row.line() + " "));
        }
    }

    /** Reports the count, after the last row. */
    void finish() {
        if (count > NAMED_MAX) {
            warnings.warn(kind.withPrefix(count + " rows in all "));
        }
        count = 0;
    }
}
