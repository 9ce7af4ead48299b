package dev.stator.tools.importexport;

import dev.stator.interchange.csv.CellType;
import dev.stator.interchange.csv.CsvOptions;
import dev.stator.interchange.files.Format;
import dev.stator.model.table.KeySchema;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What to import into which table.
 *
 * @param files files, and folders of files
 * @param key the key with which a missing table is created; null if the table must exist
 * @param creates whether the table is created as its folder defines it, see {@link DumpedTable}
 */
public record ImportPlan(
        List<Path> files,
        String table,
        @Nullable KeySchema key,
        boolean creates,
        ReadOptions readOptions,
        Destination destination,
        RunOptions runOptions) {
    /** How the files are parsed. Whatever is null or empty is detected. */
    public record ReadOptions(
            @Nullable Format format,
            @Nullable Charset encoding,
            @Nullable Character separator,
            List<String> columns,
            Map<String, CellType> types,
            boolean decimalComma,
            CsvOptions.Rules rules) {}

    /**
     * Where requests go.
     *
     * @param caBundle see {@link dev.stator.tools.client.ClientLoop}
     */
    public record Destination(
            Endpoint endpoint, Credentials credentials, @Nullable Path caBundle, int connections) {}

    /**
     * The rate limit, and the files that an import writes.
     *
     * @param unitsPerSecond the most write units; infinite for no limit
     * @param state the checkpoint file
     * @param keepsState whether that file stays after the import
     * @param restart whether to ignore an existing checkpoint
     * @param badRows the file for rejected records; null to only report them
     */
    public record RunOptions(
            double unitsPerSecond,
            Path state,
            boolean keepsState,
            boolean restart,
            @Nullable Path badRows) {}
}
