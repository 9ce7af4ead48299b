package dev.stator.interchange.csv;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The columns that a CSV file needs to hold some items without loss: all items must have been seen
 * before the first is written. Safe for several threads.
 */
public final class CsvColumns {
    /** As many as spreadsheets have, and as the reader takes. */
    public static final int COLUMNS_MAX = 16_000;

    private final List<String> keys;
    private final Map<String, CellType> types = new TreeMap<>();

    /**
     * @param keys come first; the others follow by name
     */
    public CsvColumns(List<String> keys) {
        this.keys = keys;
    }

    /** Adds the columns that an item needs. Returns false if there are now too many. */
    public synchronized boolean add(Item item) {
        for (Map.Entry<String, AttributeValue> attribute : item.attributes().entrySet()) {
            CellType type = CellType.of(attribute.getValue());
            types.merge(attribute.getKey(), type, CsvColumns::common);
        }
        return types.size() <= COLUMNS_MAX;
    }

    /** A null fits into any column. */
    private static CellType common(CellType one, CellType other) {
        if (one == other || other == CellType.NULL) {
            return one;
        }
        return one == CellType.NULL ? other : CellType.ANY;
    }

    /** Writes a header with the types, and a row for each item. */
    public synchronized void write(RecordReader items, char separator, OutputStream target)
            throws IOException, BadRecordException {
        List<String> names = new ArrayList<>(keys);
        types.keySet().stream().filter(name -> !keys.contains(name)).forEach(names::add);
        CsvWriter csv =
                CsvWriter.builder()
                        .fieldSeparator(separator)
                        .lineDelimiter(LineDelimiter.LF)
                        .quoteStrategy(new ExactQuotes())
                        .build(target);
        csv.writeRecord(
                names.stream()
                        .map(name ->
                                Formulas.escapeName(name)
                                        + ":"
                                        + types.getOrDefault(name, CellType.S))
                        .toList());
        for (ItemRecord next = items.next(); next != null; next = items.next()) {
            Item item = next.change().attributes();
            List<@Nullable String> cells = new ArrayList<>();
            for (String name : names) {
                cells.add(cell(item.get(name), types.getOrDefault(name, CellType.S)));
            }
            csv.writeRecord(cells);
        }
        csv.flush();
    }

    private static @Nullable String cell(@Nullable AttributeValue value, CellType type) {
        if (value == null) {
            return null;
        }
        if (value instanceof AttributeValue.Null) {
            return Formulas.NULL;
        }
        String cell = type.write(value);
        // A negative number is a number to a spreadsheet, too.
        return type == CellType.N ? cell : Formulas.escape(cell);
    }
}
