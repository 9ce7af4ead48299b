package dev.stator.interchange.csv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.OversizeRecord;
import java.util.BitSet;
import java.util.List;

/**
 * The cells of one CSV row, not yet decoded: each byte is stored as the Latin-1 character with its
 * code. So invalid UTF-8 affects only its own row, and the thread that needs the row does the
 * decoding.
 *
 * @param line where the row begins
 * @param quoted which cells are in quotes
 * @param text the original bytes, without the last line terminator
 */
record CsvRow(long line, List<String> cells, BitSet quoted, byte[] text, Defect defect) {
    /** An irregularity in a row's syntax or size. */
    enum Defect {
        NONE(Diagnostic.of("")),
        QUOTE_AS_TEXT(lenient("a quote that encloses no cell and is taken for text", "such rows")),
        SPANS_ROWS(
                ofQuotes(
                        "a cell in quotes that spans lines that look like rows",
                        "reads them as rows")),
        BROKEN_QUOTE(
                ofQuotes(
                        "a quote that is not closed, or text behind one that is",
                        "reads quotes as text")),
        TOO_MANY_CELLS(Diagnostic.of("the row has more than 16,384 cells")),
        OVERSIZE(Diagnostic.of(OversizeRecord.REASON));

        @SuppressWarnings("ImmutableEnumChecker") // A record of strings.
        private final Diagnostic diagnostic;

        Defect(Diagnostic diagnostic) {
            this.diagnostic = diagnostic;
        }

        Diagnostic diagnostic() {
            return diagnostic;
        }

        /** Returns the warning for rows that only the lenient rules take. */
        static Diagnostic lenient(String fact, String rows) {
            return new Diagnostic(
                    fact, "; --strict refuses " + rows, "; correct the file if that is wrong");
        }

        /** Returns the warning for a quote that may be meant as text. */
        static Diagnostic ofQuotes(String fact, String effect) {
            return new Diagnostic(
                    fact,
                    "; --no-quotes " + effect,
                    "; to keep a quote as text, double it and put its cell in quotes");
        }
    }

    /** Returns whether the row could not be split. It then has no cells. */
    boolean isBroken() {
        return cells.isEmpty();
    }

    /** Whether each cell that holds something is in quotes. */
    boolean isAllQuoted() {
        for (int i = quoted.nextClearBit(0); i < cells.size(); i = quoted.nextClearBit(i + 1)) {
            if (!cells.get(i).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Whether no space or tab stands between a cell in quotes and its separators. */
    boolean isUnpadded() {
        long length = cells.size() - 1L;
        for (int i = 0; i < cells.size(); i++) {
            String cell = cells.get(i);
            length += quoted.get(i) ? cell.replace("\"", "\"\"").length() + 2 : cell.length();
        }
        return length == text.length;
    }

    /** Returns the row's beginning, for a message. */
    String excerpt() {
        return DisplayText.text(new String(text, UTF_8));
    }

    boolean isBlank() {
        for (int i = 0; i < cells.size(); i++) {
            // A space in quotes is there on purpose.
            if (quoted.get(i) ? !cells.get(i).isEmpty() : !cells.get(i).isBlank()) {
                return false;
            }
        }
        return !isBroken();
    }

    /** How many cells hold something. */
    int filled() {
        int filled = 0;
        for (String cell : cells) {
            filled += cell.isBlank() ? 0 : 1;
        }
        return filled;
    }

    static boolean isAscii(String cell) {
        for (int i = 0; i < cell.length(); i++) {
            if (cell.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    static byte[] bytes(String cell) {
        return cell.getBytes(ISO_8859_1);
    }

    /** Decodes a cell, and replaces invalid UTF-8. */
    static String text(String cell) {
        return isAscii(cell) ? cell : new String(bytes(cell), UTF_8);
    }
}
