package dev.stator.tools.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Holds the rows of a listing back until its last page has come, so that a command that fails
 * prints no part of it. A long listing waits in a temporary file.
 */
public final class RowBuffer implements Closeable {
    private static final int HELD_CHARS_MAX = 1 << 20;

    private final boolean isJson;
    private final StringBuilder held = new StringBuilder();
    private @Nullable FileChannel file;
    private long count;

    public RowBuffer(boolean isJson) {
        this.isJson = isJson;
    }

    boolean isJson() {
        return isJson;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Adds a line, or an element of a JSON array. */
    void add(String row) throws IOException {
        if (count++ > 0 && isJson) {
            held.append(',');
        }
        held.append(row).append(isJson ? "" : System.lineSeparator());
        if (held.length() > HELD_CHARS_MAX) {
            try {
                if (file == null) {
                    file =
                            FileChannel.open(
                                    Files.createTempFile("stator-listing", null),
                                    StandardOpenOption.READ,
                                    StandardOpenOption.WRITE,
                                    StandardOpenOption.DELETE_ON_CLOSE);
                }
                Channels.newOutputStream(file).write(held.toString().getBytes(UTF_8));
            } catch (IOException e) {
                throw new IOException(
                        "cannot keep the list in a temporary file: " + e.getMessage(), e);
            }
            held.setLength(0);
        }
    }

    void print(PrintStream out) throws IOException {
        if (file != null) {
            Reader text = Channels.newReader(file.position(0), UTF_8);
            char[] part = new char[1 << 16];
            for (int length = text.read(part); length >= 0; length = text.read(part)) {
                out.print(new String(part, 0, length));
            }
        }
        out.print(held);
    }

    /** Prints a JSON object, with the rows in its first array, which must be empty. */
    void printWithin(String object, PrintStream out) throws IOException {
        int offset = object.indexOf('[') + 1;
        out.print(object.substring(0, offset));
        print(out);
        out.println(object.substring(offset));
    }

    void clear() throws IOException {
        close();
        file = null;
        held.setLength(0);
        count = 0;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
