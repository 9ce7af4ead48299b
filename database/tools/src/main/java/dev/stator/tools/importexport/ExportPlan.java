package dev.stator.tools.importexport;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What to export, and into what.
 *
 * @param output a file, or a folder for {@link OutputFormat#SERVICE}; null for the standard output
 * @param unitsPerSecond read units at most; infinite for as many as the server gives
 * @param restart whether to ignore an interrupted export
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
        /** One item in DynamoDB JSON on each line. */
        JSONL,
        CSV,
        TSV,
        /** The folder layout of DynamoDB's export to S3. */
        SERVICE
    }
}
