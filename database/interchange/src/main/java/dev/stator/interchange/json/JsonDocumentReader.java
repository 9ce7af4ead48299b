package dev.stator.interchange.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.BrokenRecord;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.FilePosition;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.OversizeRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.WarningSink;
import dev.stator.interchange.json.Envelope.Level;
import dev.stator.interchange.text.LookaheadBuffer;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Splits a JSON file into items by counting brackets, so that a malformed item does not hide the
 * next.
 *
 * <p>The text is a sequence of objects, possibly inside arrays. Each is an item or an {@link
 * Envelope}. An envelope may be of any size, so the reader streams through it, and keeps its open
 * brackets in {@code path}. An item is expected where that path is empty, or ends in one of the
 * envelope's item arrays. Any other value in such a position becomes a bad record.
 */
public final class JsonDocumentReader implements RecordReader {
    /** The most names of tables or members that are remembered. */
    static final int TABLES_MAX = 10_000;

    private static final int NAME_BYTES_MAX = 2 << 10;

    private final LookaheadBuffer input;
    private final String file;
    private final JsonTarget target;
    private final WarningSink warnings;

    /** Null while the file is only searched for the names of tables. */
    private final @Nullable TableFilter filter;

    private final SequencedSet<String> tables = new LinkedHashSet<>();
    private final SequencedSet<String> foreignMembers = new LinkedHashSet<>();

    /** The open brackets of the envelope; empty outside one. */
    private final List<Level> path = new ArrayList<>();

    private Envelope envelope = Envelope.PAGE;
    private List<String> modelTables = List.of();
    private long outerArrays;
    private String lastString = "";
    private boolean isSelected = true;
    private boolean hasPlainItems;
    private boolean hasContent;
    private boolean isFinished;

    /** Finds the tables that the whole file names. */
    public interface TableFinder {
        SequencedSet<String> find() throws IOException;
    }

    /**
     * @param in in UTF-8; closed with this reader
     * @param inFile is asked only if the file names another table before the target
     * @param warnings receives what was left out, after the last record
     */
    public JsonDocumentReader(
            InputStream in,
            String file,
            JsonTarget target,
            TableFinder inFile,
            WarningSink warnings) {
        this(in, file, target, new TableFilter(file, target.table(), inFile), warnings);
    }

    private JsonDocumentReader(
            InputStream in,
            String file,
            JsonTarget target,
            @Nullable TableFilter filter,
            WarningSink warnings) {
        input = new LookaheadBuffer(in, file);
        this.file = file;
        this.target = target;
        this.filter = filter;
        this.warnings = warnings;
    }

    /** Reads a text to its end, closes it, and returns the tables that it names. */
    public static SequencedSet<String> tablesIn(InputStream in, String file, JsonTarget target)
            throws IOException {
        try (JsonDocumentReader reader =
                new JsonDocumentReader(in, file, target, (TableFilter) null, note -> {})) {
            while (reader.next() != null) {
                // Names are collected on the way.
            }
            return reader.tables;
        }
    }

    /** Whether a text begins with an object that holds items in its arrays. */
    public static boolean beginsWithEnvelope(byte[] head, JsonTarget target) {
        return Envelope.of(head, target, false).isPresent();
    }

    @Override
    public @Nullable ItemRecord next() throws IOException {
        while (true) {
            input.skipOversize();
            int c = input.at(0);
            if (c == LookaheadBuffer.END) {
                return end();
            }
            ItemRecord record = step(c);
            if (record == null) {
                continue;
            }
            hasContent = true;
            if (path.isEmpty() || isSelected || filter == null) {
                return record;
            }
            filter.skipRow();
        }
    }

    /** Consumes and returns a record, or consumes one token between records and returns null. */
    private @Nullable ItemRecord step(int c) throws IOException {
        boolean expectsItem = path.isEmpty() || envelope.holdsItems(path);
        if (c == ',' || c == ' ' || c == '\t' || c == '\n' || c == '\r') {
            input.advance(1);
        } else if (c == ']' || c == '}') {
            leave();
        } else if (c == '[' && path.isEmpty()) {
            outerArrays++;
            hasContent = true;
            input.advance(1);
        } else if (expectsItem) {
            return c == '{' ? object() : stray();
        } else if (c == '{' || c == '[') {
            enter(c == '[');
        } else if (c == '"') {
            string();
        } else if (c == ':') {
            member();
        } else {
            input.advance(1);
        }
        return null;
    }

    private @Nullable ItemRecord object() throws IOException {
        FilePosition position = input.position();
        ObjectScanner scanner = new ObjectScanner(position.column());
        int length = input.measure(scanner);
        boolean isOversize = length == LookaheadBuffer.TOO_FAR;
        byte[] text = input.copy(0, isOversize ? LookaheadBuffer.RECORD_BYTES_MAX : length);
        if (path.isEmpty()) {
            Envelope found =
                    scanner.hasArray()
                            ? Envelope.of(text, target, hasPlainItems).orElse(null)
                            : null;
            if (found != null) {
                begin(found, text);
                return null;
            }
            hasPlainItems = true;
        }
        if (isOversize) {
            return new OversizeRecord(
                    position, input.streamOversize(new ObjectScanner(position.column())));
        }
        input.advance(length);
        if (!scanner.isClosed()) {
            path.clear();
            outerArrays = 0;
            return new BrokenRecord(position, "the file ends within this item", text);
        }
        return new JsonRecord(position, text, target.types());
    }

    private void begin(Envelope found, byte[] text) throws IOException {
        envelope = found;
        hasContent = true;
        if (found == Envelope.MODEL) {
            modelTables = WorkbenchModel.tableNames(text, file);
            modelTables.forEach(table -> remember(table, tables));
        }
        enter(false);
    }

    private void enter(boolean isArray) throws IOException {
        if (path.size() == Documents.NESTING_MAX) {
            throw new UnreadableFileException(
                    file,
                    "line %d is nested deeper than %d levels"
                            .formatted(input.position().line(), Documents.NESTING_MAX));
        }
        if (!path.isEmpty()) {
            path.getLast().index++;
        }
        path.add(new Level(isArray));
        input.advance(1);
        if (envelope.holdsItems(path)) {
            String table = envelope.table(path, modelTables);
            remember(table, tables);
            isSelected = table.isEmpty() || filter == null || filter.includes(table);
        }
    }

    private static void remember(String name, SequencedSet<String> names) {
        if (!name.isEmpty() && names.size() < TABLES_MAX) {
            names.add(name);
        }
    }

    private void leave() {
        if (path.isEmpty()) {
            outerArrays = Math.max(0, outerArrays - 1);
        } else {
            path.removeLast();
        }
        input.advance(1);
    }

    /** Consumes a string, and keeps its beginning as it is written. */
    private void string() throws IOException {
        input.advance(1);
        InputStream content =
                input.streamOversize(
                        new IntPredicate() {
                            private boolean isEscaped;

                            @Override
                            public boolean test(int c) {
                                boolean isPart = c != '\n' && (isEscaped || c != '"');
                                isEscaped = !isEscaped && c == '\\';
                                return isPart;
                            }
                        });
        lastString = new String(content.readNBytes(NAME_BYTES_MAX), UTF_8).replace("\\/", "/");
        input.skipOversize();
        input.advance(input.at(0) == LookaheadBuffer.END ? 0 : 1);
    }

    private void member() throws IOException {
        path.getLast().member = lastString;
        do {
            input.advance(1);
        } while (input.at(0) >= 0 && input.at(0) <= ' ');
        if (path.size() == 1 && envelope.isForeign(lastString, input.at(0))) {
            remember(lastString, foreignMembers);
        }
    }

    /** Consumes a non-object where an item is expected: an array element, or the rest of a line. */
    private ItemRecord stray() throws IOException {
        FilePosition position = input.position();
        boolean isElement = outerArrays > 0 || !path.isEmpty();
        int length = input.measure(new StrayScanner(isElement));
        if (length == LookaheadBuffer.TOO_FAR) {
            return new OversizeRecord(position, input.streamOversize(new StrayScanner(isElement)));
        }
        byte[] text = input.copy(0, length);
        input.advance(length);
        return new BrokenRecord(position, "an item is an object, in {}", text);
    }

    private static final class StrayScanner implements IntPredicate {
        private final boolean isElement;
        private int open;
        private boolean inString;
        private boolean isEscaped;

        StrayScanner(boolean isElement) {
            this.isElement = isElement;
        }

        @Override
        public boolean test(int c) {
            if (inString) {
                inString = isEscaped || c != '"';
                isEscaped = !isEscaped && c == '\\';
            } else if (isElement && open == 0 && (c == ',' || c == ']' || c == '}')) {
                return false;
            } else {
                inString = c == '"';
                open += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
            }
            return c != '\n' && c != '\r';
        }
    }

    private @Nullable ItemRecord end() throws UnreadableFileException {
        if (!path.isEmpty() || outerArrays > 0) {
            path.clear();
            outerArrays = 0;
            return new BrokenRecord(
                    input.position(),
                    "the file is cut short: it ends before its brackets are closed",
                    new byte[0]);
        }
        if (!isFinished && filter != null) {
            isFinished = true;
            if (!hasContent) {
                throw new UnreadableFileException(file, "holds no rows");
            }
            filter.report(warnings);
            if (!foreignMembers.isEmpty()) {
                warnings.accept(
                        "an object around the items has members that are left out: "
                                + DisplayText.names(foreignMembers)
                                + "; it is an item itself if it has the table's key");
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
