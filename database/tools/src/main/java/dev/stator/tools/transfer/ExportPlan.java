package dev.stator.tools.transfer;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What to export, and into what.
 *
 * @param output a file, or a folder for {@link OutputFormat#SERVICE}; null for the standard output
 * @param unitsPerSecond read units at most; infinite for as many as the server gives
 * @param restart begins anew, whatever an interrupted export has left
 */
public record ExportPlan(
        String table,
        @Nullable Path output,
        OutputFormat format,
        boolean consistent,
        double unitsPerSecond,
        boolean restart,
        ImportPlan.Destination source) {
    /** How items are written. */
    public enum OutputFormat {
        /** An item with its types on each line. */
        JSONL,
        CSV,
        TSV,
        /** The folder that the service's own export makes. */
        SERVICE
    }
}
