package dev.stator.tools.transfer;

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
 * @param key makes the table, if it is not there; null if it must be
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
    /** How files are to be taken; whatever is null or empty is recognised. */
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
     * How it goes on its way.
     *
     * @param unitsPerSecond write units at most; infinite for as many as the server takes
     * @param state where to note how far it has come
     * @param keepsState whether that note outlasts the import
     * @param restart begins anew, whatever is noted
     * @param badRows takes the records that are refused, as they are; null to only tell of them
     */
    public record RunOptions(
            double unitsPerSecond,
            Path state,
            boolean keepsState,
            boolean restart,
            @Nullable Path badRows) {}
}
