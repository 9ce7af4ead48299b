package dev.stator.interchange.json;

import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.OversizeRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.text.Window;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** One object on each line; empty lines are nothing. */
public final class JsonLinesReader implements RecordReader {
    private final Window window;
    private final PlainTypes types;
    private final boolean endsAtBracket;

    /**
     * @param in in UTF-8; closed with this reader
     */
    public JsonLinesReader(InputStream in, String file, PlainTypes types) {
        this(in, file, types, false);
    }

    /** With {@code endsAtBracket}, objects may also share a line or span several. */
    public JsonLinesReader(InputStream in, String file, PlainTypes types, boolean endsAtBracket) {
        this.endsAtBracket = endsAtBracket;
        window = new Window(in, file);
        this.types = types;
    }

    @Override
    public @Nullable ItemRecord next() throws IOException {
        window.skipPassing();
        while (isBlank(window.at(0))) {
            window.advance(1);
        }
        int length =
                window.measure(
                        endsAtBracket && window.at(0) == '{' ? new Extent(1) : c -> c != '\n');
        if (length == Window.BEYOND) {
            return new OversizeRecord(window.place(), window.pass(c -> c != '\n'));
        }
        if (length == 0) {
            return null;
        }
        while (isBlank(window.at(length - 1))) {
            length--;
        }
        ItemRecord record = new JsonRecord(window.place(), window.copy(0, length), types);
        window.advance(length);
        return record;
    }

    private static boolean isBlank(int c) {
        return c == ' ' || c == '\t' || c == '\r' || c == '\n';
    }

    @Override
    public void close() throws IOException {
        window.close();
    }
}
