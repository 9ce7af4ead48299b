package dev.stator.interchange.csv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.csv.CsvOptions.Rules;
import dev.stator.interchange.csv.CsvRow.Defect;
import dev.stator.interchange.text.LookaheadBuffer;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a CSV file into rows, leaving out blank ones. A row is read by RFC 4180 first. If that
 * fails, its first line is read again with the offending quotes as text, and the next row begins on
 * the next line.
 *
 * <p>FastCSV, which writes the exports, cannot do this: it keeps no original bytes of a row, and
 * cannot backtrack after a broken one.
 */
final class CsvRows implements Closeable {
    /** As many columns as spreadsheets have. */
    static final int CELLS_MAX = 16_384;

    /** No byte is this separator, so each row is one cell. */
    static final char NO_SEPARATOR = '\uFFFF';

    /** Bounds the total lookahead that the reader wastes on unclosed quotes. */
    private static final long WASTED_BYTES_MAX = 16L * LookaheadBuffer.RECORD_BYTES_MAX;

    /** Each byte that is consumed raises that bound by this much. */
    private static final int WASTE_PER_BYTE = 16;

    private static final int NOT_CLOSED = -1;

    private final LookaheadBuffer lookahead;
    private final Dialect dialect;
    private final char separator;
    private long lookaheadBudget = WASTED_BYTES_MAX;
    private int reached;
    private InputStream oversize = InputStream.nullInputStream();

    /**
     * The syntax of a file's rows.
     *
     * @param width the cells of a row below the header line; 0 if that is not known yet
     * @param isExported whether a program that quotes correctly has written the header
     */
    record Dialect(char separator, Rules rules, long headerLine, int width, boolean isExported) {}

    CsvRows(InputStream in, String file, Dialect dialect) {
        lookahead = new LookaheadBuffer(in, file);
        this.dialect = dialect;
        separator = dialect.separator;
    }

    @Nullable CsvRow next() throws IOException {
        while (true) {
            lookahead.skipOversize();
            while (isLineEnd(lookahead.at(0))) {
                lookahead.advance(1);
            }
            int lineLength = lookahead.measure(c -> !isLineEnd(c));
            if (lineLength == LookaheadBuffer.TOO_FAR) {
                oversize = lookahead.streamOversize(c -> !isLineEnd(c));
                return brokenRow(Defect.OVERSIZE, 0);
            }
            if (lineLength == 0) {
                return null;
            }
            reached = 0;
            CsvRow row = row(lineLength);
            int length = row.text().length;
            lookaheadBudget += (long) WASTE_PER_BYTE * length - Math.max(0, reached - length);
            if (lookaheadBudget < 0) {
                throw new UnreadableFileException(
                        lookahead.position().file(),
                        CsvRow.Defect.ofQuotes(
                                "line "
                                        + row.line()
                                        + " has a quote that is not closed, as many before it",
                                "reads quotes as text"));
            }
            lookahead.advance(length);
            if (!row.isBlank()) {
                return row;
            }
        }
    }

    /** The text of the last row if that was {@link Defect#OVERSIZE}. */
    InputStream oversize() {
        return oversize;
    }

    private CsvRow row(int lineLength) throws IOException {
        CsvRow row = split(lineLength, false);
        if (dialect.rules != Rules.LENIENT) {
            return row;
        }
        int width = row.line() > dialect.headerLine ? dialect.width : 0;
        if (row.defect() == Defect.BROKEN_QUOTE) {
            CsvRow literal = split(lineLength, true);
            return width == 0 || literal.cells().size() == width ? literal : row;
        }
        if (row.text().length == lineLength || width < 2 || dialect.isExported) {
            return row;
        }
        return spanning(row, lineLength, width);
    }

    /**
     * Judges a row of several lines. Most programs write TSV without quoting, so there two quotes
     * that enclose whole rows are text. In CSV they are a cell, with a warning.
     */
    private CsvRow spanning(CsvRow row, int lineLength, int width) throws IOException {
        int lines = 0;
        int full = 0;
        int cells = 1;
        byte[] text = row.text();
        for (int i = 0; i <= text.length; i++) {
            if (i < text.length && !isLineEnd(text[i])) {
                cells += text[i] == separator ? 1 : 0;
            } else if (!isLineEnd(text[i - 1])) {
                lines++;
                full += cells == width ? 1 : 0;
                cells = 1;
            }
        }
        if (full == lines && separator == '\t') {
            return split(lineLength, true);
        }
        return 2 * full > lines
                ? new CsvRow(row.line(), row.cells(), row.quoted(), text, Defect.SPANS_ROWS)
                : row;
    }

    /**
     * @param isOneLine whether the row ends with its line, and a quote that encloses no cell is
     *     text
     */
    private CsvRow split(int lineLength, boolean isOneLine) throws IOException {
        List<String> cells = new ArrayList<>(dialect.width);
        BitSet quoted = new BitSet();
        Defect defect = Defect.NONE;
        int at = 0;
        while (cells.size() < CELLS_MAX) {
            int first = skipSpaces(at);
            boolean hasQuote = dialect.rules != Rules.NO_QUOTES && lookahead.at(first) == '"';
            int close = hasQuote ? closingQuote(first, isOneLine) : NOT_CLOSED;
            int end = close == NOT_CLOSED ? cellEnd(at) : skipSpaces(close + 1);
            if (close != NOT_CLOSED) {
                quoted.set(cells.size());
                cells.add(text(first + 1, close).replace("\"\"", "\""));
            } else if (hasQuote && !(isOneLine && mayBeText(text(first, end)))) {
                return brokenRow(Defect.BROKEN_QUOTE, lineLength);
            } else {
                defect = hasQuote ? Defect.QUOTE_AS_TEXT : defect;
                cells.add(text(at, end));
            }
            if (lookahead.at(end) == LookaheadBuffer.TOO_FAR) {
                return brokenRow(Defect.BROKEN_QUOTE, lineLength);
            }
            if (lookahead.at(end) != separator) {
                return new CsvRow(
                        lookahead.position().line(), cells, quoted, lookahead.copy(0, end), defect);
            }
            at = end + 1;
            reached = Math.max(reached, at);
        }
        return brokenRow(Defect.TOO_MANY_CELLS, lineLength);
    }

    /**
     * Returns whether a cell's opening quote may be literal text: always in TSV, elsewhere only if
     * the cell begins with a quoted word and goes on after it.
     */
    private boolean mayBeText(String cell) {
        return separator == '\t' || (cell.indexOf('"', 1) > 0 && !cell.strip().endsWith("\""));
    }

    /** Returns the offset of the quote that ends a cell, or {@link #NOT_CLOSED}. */
    private int closingQuote(int opening, boolean isOneLine) throws IOException {
        int at = opening + 1;
        for (int c = lookahead.at(at);
                c >= 0 && !(isOneLine && isLineEnd(c));
                c = lookahead.at(at)) {
            if (c == '"' && lookahead.at(at + 1) != '"') {
                break;
            }
            at += c == '"' ? 2 : 1;
        }
        reached = Math.max(reached, at);
        return lookahead.at(at) == '"' && isCellEnd(lookahead.at(skipSpaces(at + 1)))
                ? at
                : NOT_CLOSED;
    }

    private int cellEnd(int from) throws IOException {
        int at = from;
        while (!isCellEnd(lookahead.at(at))) {
            at++;
        }
        return at;
    }

    private int skipSpaces(int from) throws IOException {
        int at = from;
        for (int c = lookahead.at(at);
                (c == ' ' || c == '\t') && c != separator;
                c = lookahead.at(at)) {
            at++;
        }
        return at;
    }

    private boolean isCellEnd(int c) {
        return c == separator || c < 0 || isLineEnd(c);
    }

    private static boolean isLineEnd(int c) {
        return c == '\n' || c == '\r';
    }

    private String text(int from, int to) {
        return from == to ? "" : new String(lookahead.copy(from, to), ISO_8859_1);
    }

    private CsvRow brokenRow(Defect defect, int length) {
        return new CsvRow(
                lookahead.position().line(),
                List.of(),
                new BitSet(),
                lookahead.copy(0, length),
                defect);
    }

    @Override
    public void close() throws IOException {
        lookahead.close();
    }
}
