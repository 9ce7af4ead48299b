package dev.stator.interchange.csv;

import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.BrokenRecord;
import dev.stator.interchange.Change;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.Notes;
import dev.stator.interchange.OversizeRecord;
import dev.stator.interchange.Place;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.Remark;
import dev.stator.interchange.Shown;
import dev.stator.interchange.csv.CsvRow.Flaw;
import dev.stator.interchange.csv.Heading.Style;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rows of a table of text as items. An empty cell is an attribute that the item lacks. */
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
    private final Notes notes;
    private final Tally shortRows;
    private final Tally quotesAsText;
    private final Tally spanningRows;
    private final Tally headers;
    private final CsvRows rows;
    private @Nullable CsvRow last;

    /** Opens the text of a file at its beginning, as often as it is asked. */
    public interface Source {
        InputStream open() throws IOException;
    }

    /**
     * Looks through the file for the types of columns, unless they are known.
     *
     * @param head the beginning of the text
     * @param notes hears what was guessed or left out, now and while rows are read
     */
    public CsvItemReader(Source source, String file, byte[] head, CsvOptions options, Notes notes)
            throws IOException {
        this.file = file;
        this.notes = notes;
        layout = CsvLayout.of(head, file, options, notes);
        ColumnSurvey survey = new ColumnSurvey(layout, options);
        if (survey.needsAllRows()) {
            try (CsvRows all = new CsvRows(source.open(), file, layout.shape())) {
                for (CsvRow row = below(all); row != null; row = below(all)) {
                    survey.add(row);
                }
            }
        } else {
            layout.sample().forEach(survey::add);
        }
        columns = survey.columns(notes);
        isNumbered = survey.isNumbered();
        isPadded = layout.isPadded();
        namedWidth = layout.namedWidth();
        shortRows = new Tally(Flaw.lenient("have fewer cells than the header", "them"), notes);
        quotesAsText =
                new Tally(Flaw.lenient("have a quote that is taken for text", "them"), notes);
        spanningRows = new Tally(Remark.of("have a cell with lines that look like rows"), notes);
        headers = new Tally(Remark.of("repeat the header, and are left out"), notes);
        rows = new CsvRows(source.open(), file, layout.shape());
    }

    /** Returns the next row below the header. */
    private @Nullable CsvRow below(CsvRows from) throws IOException {
        CsvRow row = from.next();
        while (row != null && row.line() <= layout.shape().headerLine()) {
            row = from.next();
        }
        return row;
    }

    @Override
    public byte[] heading() {
        CsvRow header = layout.header();
        return header == null ? new byte[0] : header.text();
    }

    @Override
    public @Nullable ItemRecord next() throws IOException {
        for (CsvRow row = below(rows); row != null; row = below(rows)) {
            if (layout.repeatsHeader(row)) {
                headers.add(row, () -> Remark.of("repeats the header; it is left out"));
            } else {
                last = row;
                return record(row);
            }
        }
        List.of(shortRows, quotesAsText, spanningRows, headers).forEach(Tally::finish);
        noteTotals(last);
        last = null;
        return null;
    }

    private ItemRecord record(CsvRow row) {
        Place place = new Place(file, row.line(), 1);
        if (row.flaw() == Flaw.OVERSIZE) {
            return new OversizeRecord(place, rows.oversize());
        }
        if (row.isBroken()) {
            return new BrokenRecord(place, row.flaw().remark(), row.text());
        }
        if (row.cells().size() < namedWidth) {
            if (layout.shape().rules() == CsvOptions.Rules.STRICT) {
                return new BrokenRecord(place, "the row " + shortness(row), row.text());
            }
            shortRows.add(
                    row,
                    () ->
                            Flaw.lenient(
                                    "%s: \"%s\" fills the first columns"
                                            .formatted(shortness(row), row.shown()),
                                    "such rows"));
        }
        if (row.flaw() != Flaw.NONE) {
            (row.flaw() == Flaw.SPANS_ROWS ? spanningRows : quotesAsText)
                    .add(row, () -> row.flaw().remark().after("has "));
        }
        return new Row(row, place);
    }

    private String shortness(CsvRow row) {
        int cells = row.cells().size();
        return "has %d %s, the header has %d"
                .formatted(cells, cells == 1 ? "cell" : "cells", namedWidth);
    }

    /** Sums below a table are no item, and look like one. */
    private void noteTotals(@Nullable CsvRow row) {
        if (row != null
                && !row.isBroken()
                && TOTALS.matcher(row.cells().getFirst().strip()).matches()) {
            notes.accept(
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
        private final Place place;

        Row(CsvRow row, Place place) {
            this.row = row;
            this.place = place;
        }

        @Override
        public Place place() {
            return place;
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
                if (cell.isEmpty() && column.lacks(isQuoted)) {
                    continue;
                }
                if (column.name().isEmpty()) {
                    throw bad(i, Remark.of("the header has no name for this cell"));
                }
                if (!item.put(column.name(), value(i, column, cell))) {
                    throw bad(
                            i,
                            Remark.of(Shown.text(column.name()) + ": has a value in two columns"));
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
                throw bad(index, e.reason().after(Shown.text(column.name()) + ": "));
            }
        }

        private BadRecordException bad(int index, Remark reason) {
            return new BadRecordException(new Place(file, row.line(), 1L + index), reason);
        }
    }
}
