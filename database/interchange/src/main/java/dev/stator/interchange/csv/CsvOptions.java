package dev.stator.interchange.csv;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options for reading a CSV file.
 *
 * @param separator null to recognise it
 * @param columns the names of the columns where the file has no header; else empty
 * @param types of columns, by name
 * @param keys columns that must be there
 * @param decimalComma whether numbers have a comma for certain
 */
public record CsvOptions(
        @Nullable Character separator,
        List<String> columns,
        Map<String, CellType> types,
        List<String> keys,
        boolean decimalComma,
        Rules rules) {
    /** How rows are split into cells. */
    public enum Rules {
        /** Short rows are taken, and quotes that enclose no cell are text; both are reported. */
        LENIENT,
        /** A row that breaks RFC 4180 is a bad row. */
        STRICT,
        /** Quotes are text, and each line is a row. */
        NO_QUOTES
    }

    public CsvOptions(
            @Nullable Character separator,
            List<String> columns,
            Map<String, CellType> types,
            List<String> keys,
            boolean decimalComma) {
        this(separator, columns, types, keys, decimalComma, Rules.LENIENT);
    }
}
