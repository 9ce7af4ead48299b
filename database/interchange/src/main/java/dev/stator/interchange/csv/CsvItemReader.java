package dev.stator.interchange.csv;

import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.BrokenRecord;
import dev.stator.interchange.Change;
import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.FilePosition;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.OversizeRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.WarningSink;
import dev.stator.interchange.csv.CsvRow.Defect;
import dev.stator.interchange.csv.Heading.Style;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the rows of a CSV file as items. An empty cell is a missing attribute. */
public final class CsvItemReader implements RecordReader {
    private static final Pattern TOTALS =
            Pattern.compile(
                    "((grand|sub) ?)?(totals?|sum|summe|gesamt|somme|suma):?",
                    Pattern.CASE_INSENSITIVE);

    /** A short cell takes far more memory than its bytes. */
    private static final int CELL_OVERHEAD_BYTES = 8;

    private static final Column UNNAMED = new Column("", CellType.S, null, Style.PLAIN);

    private final String file;
    private final CsvLayout layout;
    private final List<Column> columns;
    private final int namedWidth;
    private final boolean isNumbered;
    private final boolean isPadded;
    private final WarningSink warnings;
    private final RowWarnings shortRows;
    private final RowWarnings quotesAsText;
    private final RowWarnings spanningRows;
    private final RowWarnings headers;
    private final CsvRows rows;
    private @Nullable CsvRow last;

    /** Opens the text of a file at its beginning, as often as it is asked. */
    public interface Source {
        InputStream open() throws IOException;
    }

    /**
     * Scans the file for the types of columns, unless they are known.
     *
     * @param head the beginning of the text
     * @param warnings receives what was guessed or left out, now and while rows are read
     */
    public CsvItemReader(
            Source source, String file, byte[] head, CsvOptions options, WarningSink warnings)
            throws IOException {
        this.file = file;
        this.warnings = warnings;
        layout = CsvLayout.of(head, file, options, warnings);
        ColumnInference inference = new ColumnInference(layout, options);
        if (inference.needsAllRows()) {
            try (CsvRows all = new CsvRows(source.open(), file, layout.dialect())) {
                for (CsvRow row = nextDataRow(all); row != null; row = nextDataRow(all)) {
                    inference.add(row);
                }
            }
        } else {
            layout.sample().forEach(inference::add);
        }
        columns = inference.columns(warnings);
        isNumbered = inference.isNumbered();
        isPadded = layout.isPadded();
        namedWidth = layout.namedWidth();
        shortRows =
                new RowWarnings(
                        Defect.lenient("have fewer cells than the header", "them"), warnings);
        quotesAsText =
                new RowWarnings(
                        Defect.lenient("have a quote that is taken for text", "them"), warnings);
        spanningRows =
                new RowWarnings(
                        Diagnostic.of("have a cell with lines that look like rows"), warnings);
        headers = new RowWarnings(Diagnostic.of("repeat the header, and are left out"), warnings);
        rows = new CsvRows(source.open(), file, layout.dialect());
    }

    /** Returns the next row below the header. */
    private @Nullable CsvRow nextDataRow(CsvRows from) throws IOException {
        CsvRow row = from.next();
        while (row != null && row.line() <= layout.dialect().headerLine()) {
            row = from.next();
        }
        return row;
    }

    @Override
    public byte[] header() {
        CsvRow header = layout.header();
        return header == null ? new byte[0] : header.text();
    }

    @Override
    public @Nullable ItemRecord next() throws IOException {
        for (CsvRow row = nextDataRow(rows); row != null; row = nextDataRow(rows)) {
            if (layout.repeatsHeader(row)) {
                headers.add(row, () -> Diagnostic.of("repeats the header; it is left out"));
            } else {
                last = row;
                return record(row);
            }
        }
        List.of(shortRows, quotesAsText, spanningRows, headers).forEach(RowWarnings::finish);
        warnOfTotals(last);
        last = null;
        return null;
    }

    private ItemRecord record(CsvRow row) {
        FilePosition position = new FilePosition(file, row.line(), 1);
        if (row.defect() == Defect.OVERSIZE) {
            return new OversizeRecord(position, rows.oversize());
        }
        if (row.isBroken()) {
            return new BrokenRecord(position, row.defect().diagnostic(), row.text());
        }
        if (row.cells().size() < namedWidth) {
            if (layout.dialect().rules() == CsvOptions.Rules.STRICT) {
                return new BrokenRecord(position, "the row " + describeShortRow(row), row.text());
            }
            shortRows.add(
                    row,
                    () ->
                            Defect.lenient(
                                    "%s: \"%s\" fills the first columns"
                                            .formatted(describeShortRow(row), row.excerpt()),
                                    "such rows"));
        }
        if (row.defect() != Defect.NONE) {
            (row.defect() == Defect.SPANS_ROWS ? spanningRows : quotesAsText)
                    .add(row, () -> row.defect().diagnostic().withPrefix("has "));
        }
        return new Row(row, position);
    }

    private String describeShortRow(CsvRow row) {
        int cells = row.cells().size();
        return "has %d %s, the header has %d"
                .formatted(cells, cells == 1 ? "cell" : "cells", namedWidth);
    }

    /**
     * Warns if the last row seems to hold a spreadsheet's totals, since it is imported like an
     * item.
     */
    private void warnOfTotals(@Nullable CsvRow row) {
        if (row != null
                && !row.isBroken()
                && TOTALS.matcher(row.cells().getFirst().strip()).matches()) {
            warnings.accept(
                    "line %d begins with \"%s\": if it holds sums, remove it; it is taken for an item"
                            .formatted(row.line(), row.cells().getFirst().strip()));
        }
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }

    private final class Row implements ItemRecord {
        private final CsvRow row;
        private final FilePosition position;

        Row(CsvRow row, FilePosition position) {
            this.row = row;
            this.position = position;
        }

        @Override
        public FilePosition position() {
            return position;
        }

        @Override
        public byte[] text() {
            return row.text();
        }

        @Override
        public int sizeBytes() {
            return row.text().length + CELL_OVERHEAD_BYTES * row.cells().size();
        }

        @Override
        public Change change() throws BadRecordException {
            AttributesBuilder item = new AttributesBuilder(columns.size());
            for (int i = isNumbered ? 1 : 0; i < row.cells().size(); i++) {
                Column column = i < columns.size() ? columns.get(i) : UNNAMED;
                boolean isQuoted = row.quoted().get(i);
                String cell = row.cells().get(i);
                if (column.style() == Style.PLAIN || (isPadded && !isQuoted)) {
                    cell = cell.strip();
                }
                if (cell.isEmpty() && column.omitsEmptyCell(isQuoted)) {
                    continue;
                }
                if (column.name().isEmpty()) {
                    throw bad(i, Diagnostic.of("the header has no name for this cell"));
                }
                if (!item.put(column.name(), value(i, column, cell))) {
                    throw bad(
                            i,
                            Diagnostic.of(
                                    DisplayText.text(column.name())
                                            + ": has a value in two columns"));
                }
            }
            return new Change.Put(item.toItem());
        }

        private AttributeValue value(int index, Column column, String cell)
                throws BadRecordException {
            if (!CsvRow.isAscii(cell) && !TextFile.isUtf8(CsvRow.bytes(cell))) {
                throw bad(index, TextFile.notUtf8(CsvRow.bytes(cell)));
            }
            try {
                return column.read(CsvRow.text(cell));
            } catch (CellType.BadCellException e) {
                throw bad(index, e.reason().withPrefix(DisplayText.text(column.name()) + ": "));
            }
        }

        private BadRecordException bad(int index, Diagnostic reason) {
            return new BadRecordException(new FilePosition(file, row.line(), 1L + index), reason);
        }
    }
}
