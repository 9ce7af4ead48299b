package dev.stator.interchange.ion;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.OversizeRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.text.LookaheadBuffer;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Splits Ion text into its structs, which are at the top level or in a list. Each is parsed
 * separately, so that a malformed one keeps its original text and does not hide the next.
 */
public final class IonTextReader implements RecordReader {
    private static final String VERSION = "$ion_1_0";
    private static final int START_BYTES = 1 << 10;

    /** JSON has no version marker, and no names without quotes. */
    private static final Pattern START =
            Pattern.compile(
                    "\\s*(\\$ion_1_0(\\s|[{\\[]|$)|\\$ion_symbol_table::|\\[?\\s*\\{\\s*(Item|Record)\\s*:)");

    private static final Pattern SYMBOL_TABLE =
            Pattern.compile("'?\\$(ion_symbol_table|3)'?\\s*::");

    /**
     * Finds every spelling of the field by which a table extends the last one. The parser decides.
     */
    private static final Pattern MAY_APPEND = Pattern.compile("imports|\\$6|\\\\|'''");

    private static final Pattern SYMBOL_ID = Pattern.compile("\\$\\d");
    private static final byte[] NO_SYMBOLS = {};

    /** The tables are parsed again with each record that refers to them. */
    private static final int SYMBOLS_BYTES_MAX = 256 << 10;

    private final LookaheadBuffer input;

    /** The text of the local symbol tables that are in force. */
    private byte[] symbols = NO_SYMBOLS;

    private long openLists;

    /**
     * @param in in UTF-8; closed with this reader
     */
    public IonTextReader(InputStream in, String file) {
        input = new LookaheadBuffer(in, file);
    }

    /** Whether a text begins as Ion does. */
    public static boolean isIn(byte[] head) {
        String start = new String(head, 0, Math.min(head.length, START_BYTES), ISO_8859_1);
        return START.matcher(start).lookingAt();
    }

    @Override
    public @Nullable ItemRecord next() throws IOException {
        ItemRecord record = nextStruct();
        while (record instanceof IonRecord struct && takeSymbols(struct)) {
            record = nextStruct();
        }
        return record;
    }

    /** Returns whether the struct is a local symbol table, which is then in force. */
    private boolean takeSymbols(IonRecord struct) throws UnreadableFileException {
        String text = new String(struct.text(), ISO_8859_1);
        if (!SYMBOL_TABLE.matcher(text).lookingAt() || !IonRecord.hasNoValue(struct.text())) {
            return false;
        }
        symbols =
                MAY_APPEND.matcher(text).find()
                        ? new IonRecord(struct.position(), struct.text(), symbols).withSymbols()
                        : struct.text();
        if (symbols.length > SYMBOLS_BYTES_MAX) {
            throw new UnreadableFileException(
                    struct.position().file(),
                    "more than " + (SYMBOLS_BYTES_MAX >> 10) + " KiB of Ion symbol tables");
        }
        return true;
    }

    private @Nullable ItemRecord nextStruct() throws IOException {
        input.skipOversize();
        for (int skipped = separatorLength(); skipped > 0; skipped = separatorLength()) {
            openLists += input.at(0) == '[' ? 1 : input.at(0) == ']' ? -1 : 0;
            input.advance(skipped);
        }
        int length = input.measure(new StructScanner());
        if (length == LookaheadBuffer.TOO_FAR) {
            return new OversizeRecord(input.position(), input.streamOversize(new StructScanner()));
        }
        if (length == 0) {
            if (openLists > 0) {
                throw new UnreadableFileException(
                        input.position().file(), "the Ion text ends within a list; copy it again");
            }
            return null;
        }
        while (isSpace(input.at(length - 1))) {
            length--;
        }
        byte[] text = input.copy(0, length);
        boolean refers =
                symbols.length > 0 && SYMBOL_ID.matcher(new String(text, ISO_8859_1)).find();
        ItemRecord record = new IonRecord(input.position(), text, refers ? symbols : NO_SYMBOLS);
        input.advance(length);
        return record;
    }

    /**
     * Returns the length of the whitespace, punctuation or comment at the position; 0 where a
     * struct begins.
     */
    private int separatorLength() throws IOException {
        int c = input.at(0);
        if (isSpace(c) || c == '[' || c == ']' || c == ',') {
            return 1;
        }
        if (startsWith("//", 0)) {
            return Math.max(0, input.measure(each -> each != '\n' && each != '\r'));
        }
        if (startsWith("/*", 0)) {
            int at = 2;
            while (input.at(at) >= 0 && !startsWith("*/", at)) {
                at++;
            }
            return input.at(at) >= 0 ? at + 2 : 0;
        }
        if (!startsWith(VERSION, 0)) {
            return 0;
        }
        symbols = NO_SYMBOLS;
        // A version marker stays with a struct on its line, as DynamoDB writes them.
        return startsWith(" {", VERSION.length()) ? 0 : VERSION.length();
    }

    /** Other control characters are damage, such as the zeros of a lost block. */
    private static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    private boolean startsWith(String text, int offset) throws IOException {
        for (int i = 0; i < text.length(); i++) {
            if (input.at(offset + i) != text.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        input.close();
    }

    /**
     * Scans bytes for the end of a struct. Text without a brace ends with its line. An unclosed
     * struct ends before the next line that begins with the dollar sign of a version marker.
     */
    private static final class StructScanner implements IntPredicate {
        private enum State {
            VALUES,
            QUOTED,
            LONG_STRING,
            BLOB,
            LINE_COMMENT,
            BLOCK_COMMENT,
            CLOSED
        }

        private State state = State.VALUES;
        private int open;
        private int quote;
        private int previous;

        /** The number of consecutive unescaped apostrophes up to the current byte. */
        private int apostrophes;

        @Override
        public boolean test(int c) {
            boolean isEscaped = previous == '\\';
            boolean isNext = c == '$' && previous == '\n' && state != State.LONG_STRING;
            if (state == State.CLOSED || isNext || (c == '\n' && open == 0 && previous != ':')) {
                return false;
            }
            apostrophes = c == '\'' && !isEscaped ? apostrophes + 1 : 0;
            state =
                    switch (state) {
                        case VALUES -> values(c);
                        case QUOTED ->
                                (c == quote || c == '\n') && !isEscaped ? State.VALUES : state;
                        case LONG_STRING -> isTriple() ? State.VALUES : state;
                        case BLOB -> c == '}' ? values(c) : state;
                        case LINE_COMMENT -> c == '\n' || c == '\r' ? State.VALUES : state;
                        case BLOCK_COMMENT -> c == '/' && previous == '*' ? State.VALUES : state;
                        case CLOSED -> state;
                    };
            previous = isEscaped && c == '\\' ? 0 : c;
            return true;
        }

        private boolean isTriple() {
            boolean is = apostrophes == 3;
            apostrophes = is ? 0 : apostrophes;
            return is;
        }

        private State values(int c) {
            if (isTriple()) {
                return State.LONG_STRING;
            }
            if (c == '"' || c == '\'') {
                quote = c;
                return State.QUOTED;
            }
            if (previous == '/' && (c == '/' || c == '*')) {
                return c == '/' ? State.LINE_COMMENT : State.BLOCK_COMMENT;
            }
            open += c == '{' ? 1 : c == '}' ? -1 : 0;
            if (c == '}' && open <= 0) {
                return State.CLOSED;
            }
            // Base64 may have two slashes, which begin no comment there.
            return c == '{' && previous == '{' ? State.BLOB : State.VALUES;
        }
    }
}
