package dev.stator.interchange.csv;

import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.BrokenRecord;
import dev.stator.interchange.Change;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.FilePosition;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a CSV file as ImportTable reads them. Nothing is guessed: keys have the types of
 * their definitions, all other cells are strings, and an empty cell is an attribute that the item
 * lacks. Only a header with the types of {@code stator export} overrides this.
 */
public final class ImportCsvReader implements RecordReader {
    private final String file;
    private final Layout layout;
    private final CsvRows rows;
    private List<Column> columns;

    /**
     * @param headers the names of the columns; empty if the first row has them
     * @param keys the table's key attributes
     * @param types of the key attributes of the table and of its indexes
     */
    public record Layout(
            char delimiter, List<String> headers, List<String> keys, Map<String, CellType> types) {}

    /**
     * @param in in UTF-8; closed with this reader
     */
    public ImportCsvReader(InputStream in, String file, Layout layout) {
        this.file = file;
        this.layout = layout;
        this.rows =
                new CsvRows(
                        in,
                        file,
                        new CsvRows.Dialect(
                                layout.delimiter(), CsvOptions.Rules.STRICT, 0, 0, false));
        this.columns = layout.headers().stream().map(this::plain).toList();
    }

    private Column plain(String name) {
        return new Column(
                name, layout.types().getOrDefault(name, CellType.S), null, Heading.Style.PLAIN);
    }

    @Override
    public @Nullable ItemRecord next() throws IOException {
        CsvRow row = rows.next();
        if (row != null && columns.isEmpty()) {
            columns = columnsOf(row);
            row = rows.next();
        }
        if (row == null) {
            return null;
        }
        FilePosition position = new FilePosition(file, row.line(), 1);
        return row.isBroken()
                ? new BrokenRecord(position, row.defect().diagnostic(), row.text())
                : new Row(position, row, columns, layout);
    }

    private List<Column> columnsOf(CsvRow header) throws UnreadableFileException {
        if (header.isBroken() || !TextFile.isUtf8(header.text())) {
            throw new UnreadableFileException(file, "the header is not a row of CSV in UTF-8");
        }
        List<Heading> headings = Heading.of(header, layout.keys());
        List<Column> named = new ArrayList<>();
        for (int i = 0; i < headings.size(); i++) {
            Heading heading = headings.get(i);
            named.add(
                    heading.style() == Heading.Style.EXPORT
                            ? new Column(heading.name(), heading.type(), null, heading.style())
                            : plain(CsvRow.text(header.cells().get(i))));
        }
        return List.copyOf(named);
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }

    private record Row(FilePosition position, CsvRow row, List<Column> columns, Layout layout)
            implements ItemRecord {
        @Override
        public byte[] text() {
            return row.text();
        }

        @Override
        public Change change() throws BadRecordException {
            for (String key : layout.keys()) {
                requireColumn(key);
            }
            if (row.cells().size() != columns.size()) {
                throw new BadRecordException(
                        position,
                        "the row has %d cells, the header has %d"
                                .formatted(row.cells().size(), columns.size()));
            }
            if (!TextFile.isUtf8(row.text())) {
                throw new BadRecordException(position, "the row is not UTF-8");
            }
            AttributesBuilder item = new AttributesBuilder(columns.size());
            for (int i = 0; i < columns.size(); i++) {
                String cell = row.cells().get(i);
                if (!cell.isEmpty() || !columns.get(i).omitsEmptyCell(row.quoted().get(i))) {
                    put(columns.get(i), CsvRow.text(cell), item);
                }
            }
            return new Change.Put(item.toItem());
        }

        /**
         * Fails if the key has no column. The usual causes are a wrong delimiter, a title above the
         * header, or another spelling.
         */
        private void requireColumn(String key) throws BadRecordException {
            for (Column column : columns) {
                if (column.name().equals(key)) {
                    return;
                }
            }
            throw new BadRecordException(
                    position,
                    "the header has no column '%s'. With the Delimiter '%s', it has %s"
                            .formatted(
                                    DisplayText.text(key),
                                    layout.delimiter(),
                                    DisplayText.names(
                                            columns.stream()
                                                    .map(it -> "'" + it.name() + "'")
                                                    .toList())));
        }

        private void put(Column column, String cell, AttributesBuilder item)
                throws BadRecordException {
            String name = column.name();
            if (name.isEmpty()) {
                throw new BadRecordException(position, "the header has no name for a cell");
            }
            try {
                AttributeValue value =
                        column.style() == Heading.Style.PLAIN
                                ? Objects.requireNonNull(column.type()).read(cell)
                                : column.read(cell);
                if (!item.put(name, value)) {
                    throw new BadRecordException(
                            position, DisplayText.text(name) + ": has a value in two columns");
                }
            } catch (CellType.BadCellException e) {
                throw new BadRecordException(
                        position, e.reason().withPrefix(DisplayText.text(name) + ": "));
            }
        }
    }
}
