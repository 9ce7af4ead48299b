package dev.stator.interchange.json;

import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.OversizeRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.text.LookaheadBuffer;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads JSON Lines: one object on each line. Blank lines are skipped. */
public final class JsonLinesReader implements RecordReader {
    private final LookaheadBuffer input;
    private final TypeOverrides types;
    private final boolean endsAtBracket;

    /**
     * @param in in UTF-8; closed with this reader
     */
    public JsonLinesReader(InputStream in, String file, TypeOverrides types) {
        this(in, file, types, false);
    }

    /** With {@code endsAtBracket}, objects may also share a line or span several. */
    public JsonLinesReader(
            InputStream in, String file, TypeOverrides types, boolean endsAtBracket) {
        this.endsAtBracket = endsAtBracket;
        input = new LookaheadBuffer(in, file);
        this.types = types;
    }

    @Override
    public @Nullable ItemRecord next() throws IOException {
        input.skipOversize();
        while (isBlank(input.at(0))) {
            input.advance(1);
        }
        int length =
                input.measure(
                        endsAtBracket && input.at(0) == '{'
                                ? new ObjectScanner(1)
                                : c -> c != '\n');
        if (length == LookaheadBuffer.TOO_FAR) {
            return new OversizeRecord(input.position(), input.streamOversize(c -> c != '\n'));
        }
        if (length == 0) {
            return null;
        }
        while (isBlank(input.at(length - 1))) {
            length--;
        }
        ItemRecord record = new JsonRecord(input.position(), input.copy(0, length), types);
        input.advance(length);
        return record;
    }

    private static boolean isBlank(int c) {
        return c == ' ' || c == '\t' || c == '\r' || c == '\n';
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
