package dev.stator.interchange.csv;

import java.io.IOException;
import java.util.List;

/** Whether the first line of a text is the header of a table with the wanted key. */
public enum CsvHeader {
    NONE,
    PLAIN,
    /** A key column has its type, as in an export: no other format has such a line. */
    TYPED;

    public static CsvHeader of(byte[] head, CsvOptions options) throws IOException {
        for (char separator : CsvSample.separators(options)) {
            List<CsvRow> rows = CsvSample.of(head, separator, options, 1).rows();
            if (!rows.isEmpty() && !options.keys().isEmpty()) {
                List<Heading> headings = Heading.of(rows.getFirst(), options.keys());
                if (Heading.holdKeys(headings, options.keys())) {
                    return headings.getFirst().type() == null ? PLAIN : TYPED;
                }
            }
        }
        return NONE;
    }
}
