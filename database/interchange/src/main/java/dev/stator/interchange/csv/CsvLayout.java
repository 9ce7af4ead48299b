package dev.stator.interchange.csv;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.WarningSink;
import dev.stator.interchange.csv.Heading.Style;
import dev.stator.interchange.text.TextFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The header and the cell separator of a CSV file.
 *
 * @param header null if there is none
 * @param sample the first rows below the header
 */
record CsvLayout(
        CsvRows.Dialect dialect,
        @Nullable CsvRow header,
        List<Heading> headings,
        List<CsvRow> sample) {
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    /** Detects the layout from the beginning of a file. */
    static CsvLayout of(byte[] head, String file, CsvOptions options, WarningSink warnings)
            throws IOException {
        CsvSample sample = CsvSample.best(head, options);
        if (!options.columns().isEmpty()) {
            return withGivenNames(sample, options, warnings).checked(file, options);
        }
        if (sample.rows().isEmpty()) {
            throw new UnreadableFileException(file, "holds neither a header nor rows");
        }
        CsvRow header = sample.header(options.keys()).orElseGet(() -> withoutKeys(sample));
        checkReadable(header, file);
        List<Heading> headings = new ArrayList<>(Heading.of(header, options.keys()));
        for (String key : options.keys()) {
            matchKeyColumn(key, headings, warnings);
        }
        boolean isRecognised = options.separator() == null && !sample.isHinted();
        boolean isOneColumn =
                isRecognised
                        && headings.size() == 1
                        && (headings.getFirst().type() != null || !sample.mostlyHas(1));
        CsvSample parsed = isOneColumn ? CsvSample.of(head, CsvRows.NO_SEPARATOR, options) : sample;
        CsvLayout layout = of(parsed, header, headings, options).checked(file, options);
        if (isOneColumn && sample.rows().stream().anyMatch(row -> row.cells().size() > 1)) {
            warnings.warn(
                    new Diagnostic(
                            "the header has one column, so each line is one cell, with its commas",
                            "; --separator names a separator",
                            "; give the header a name for each cell if that is wrong"));
        }
        warnOfRowsAbove(header, sample, warnings);
        warnOfTypesInNames(header, headings, warnings);
        return layout;
    }

    private static CsvRow withoutKeys(CsvSample sample) {
        CsvRow first = sample.rows().getFirst();
        return first.isBroken() ? first : sample.likelyHeader();
    }

    private static CsvLayout of(
            CsvSample sample, @Nullable CsvRow header, List<Heading> headings, CsvOptions options) {
        long line = header != null ? header.line() : sample.isHinted() ? 1 : 0;
        boolean isExported = headings.stream().anyMatch(each -> each.type() != null);
        return new CsvLayout(
                new CsvRows.Dialect(
                        sample.separator(), options.rules(), line, headings.size(), isExported),
                header,
                headings,
                sample.rows().stream().filter(row -> row.line() > line).toList());
    }

    private static CsvLayout withGivenNames(
            CsvSample sample, CsvOptions options, Consumer<String> warnings) {
        List<Heading> headings = options.columns().stream().map(Heading::plain).toList();
        if (sample.rows().isEmpty()) {
            return of(sample, null, headings, options);
        }
        CsvRow first = sample.rows().getFirst();
        List<Heading> found = Heading.of(first, options.keys());
        int same = 0;
        for (int i = 0; i < Math.min(headings.size(), found.size()); i++) {
            same += found.get(i).resembles(headings.get(i).name()) ? 1 : 0;
        }
        if (2 * same > headings.size()) {
            warnings.accept("line " + first.line() + " has the names of --columns; it is left out");
            return of(sample, first, headings, options);
        }
        if (same > 0) {
            warnings.accept(
                    "line "
                            + first.line()
                            + " has some of the names of --columns, and is taken for an item;"
                            + " remove it if it is a header");
        }
        return of(sample, null, headings, options);
    }

    private static void checkReadable(CsvRow header, String file) throws UnreadableFileException {
        if (header.isBroken()) {
            throw new UnreadableFileException(
                    file, header.defect().diagnostic().withPrefix("line " + header.line() + ": "));
        }
        for (String cell : header.cells()) {
            if (!CsvRow.isAscii(cell) && !TextFile.isUtf8(CsvRow.bytes(cell))) {
                throw new UnreadableFileException(
                        file,
                        TextFile.notUtf8(CsvRow.bytes(cell))
                                .withPrefix("line " + header.line() + ": "));
            }
        }
    }

    private static void matchKeyColumn(
            String key, List<Heading> headings, Consumer<String> warnings) {
        List<Heading> alike = headings.stream().filter(each -> each.resembles(key)).toList();
        if (alike.size() == 1 && !alike.getFirst().name().equals(key)) {
            Heading found = alike.getFirst();
            headings.set(headings.indexOf(found), new Heading(key, found.type(), found.style()));
            warnings.accept(
                    "the column "
                            + DisplayText.text(found.name())
                            + " is taken for the key "
                            + key);
        }
    }

    private static void warnOfRowsAbove(
            CsvRow header, CsvSample sample, Consumer<String> warnings) {
        long above = sample.rows().stream().filter(row -> row.line() < header.line()).count();
        if (above > 0) {
            warnings.accept(
                    "the header is in line %d, and %s left out, beginning with \"%s\""
                            .formatted(
                                    header.line(),
                                    above == 1 ? "1 row above it is" : above + " rows above it are",
                                    sample.rows().getFirst().excerpt()));
        }
    }

    private static void warnOfTypesInNames(
            CsvRow header, List<Heading> headings, Consumer<String> warnings) {
        List<Heading> typed = Heading.as(Style.EXPORT, header);
        for (int i = 0; i < typed.size(); i++) {
            if (typed.get(i).type() != null && headings.get(i).type() == null) {
                warnings.accept(
                        "\"%s\" is taken for a name; types in the header count if the key's column has one, as in id:S"
                                .formatted(DisplayText.text(headings.get(i).name())));
                return;
            }
        }
    }

    private CsvLayout checked(String file, CsvOptions options) throws UnreadableFileException {
        String where = options.columns().isEmpty() ? "line " + dialect.headerLine() : "--columns";
        Set<Heading> seen = new HashSet<>();
        for (Heading each : headings) {
            // The console gives an attribute one column for each of its types.
            Heading identity = each.style() == Style.CONSOLE ? each : Heading.plain(each.name());
            if (!each.name().isEmpty() && !seen.add(identity)) {
                throw new UnreadableFileException(
                        file,
                        "%s names two columns \"%s\"; rename one"
                                .formatted(where, DisplayText.text(each.name())));
            }
        }
        List<String> names = headings.stream().map(Heading::name).toList();
        for (String key : options.keys()) {
            if (!names.contains(key)) {
                throw new UnreadableFileException(
                        file,
                        new Diagnostic(
                                "no column is named \"%s\", as the table's key is; %s has %s"
                                        .formatted(key, where, DisplayText.names(names)),
                                ". If its cells are separated otherwise, give --separator; if it is no header, give the names with --columns; else rename the column, or give another --key",
                                ". Begin the file with a header that has this name, separated by commas, semicolons, tabs or |"));
            }
        }
        return this;
    }

    /** How many cells a row needs to reach the last column that has a name. */
    int namedWidth() {
        int width = headings.size();
        while (width > 0 && headings.get(width - 1).name().isEmpty()) {
            width--;
        }
        return width;
    }

    /** Whether a row is the header again, as where files were appended to one another. */
    boolean repeatsHeader(CsvRow row) {
        if (header == null || headings.size() < 2) {
            return false;
        }
        byte[] text = row.text();
        int bomLength = BYTE_ORDER_MARK.length;
        int from =
                text.length > bomLength
                                && Arrays.equals(text, 0, bomLength, BYTE_ORDER_MARK, 0, bomLength)
                        ? bomLength
                        : 0;
        return Arrays.equals(text, from, text.length, header.text(), 0, header.text().length);
    }

    /**
     * Returns whether the header is aligned with spaces, in which case the rows presumably are too.
     */
    boolean isPadded() {
        for (int i = 0; header != null && i < header.cells().size(); i++) {
            String cell = header.cells().get(i);
            if (!header.quoted().get(i) && cell.startsWith(" ") && !cell.isBlank()) {
                return true;
            }
        }
        return false;
    }
}
