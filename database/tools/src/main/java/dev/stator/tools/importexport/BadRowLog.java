package dev.stator.tools.importexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.text.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports bad rows, and copies them unchanged to a file, where they can be corrected and imported
 * with the same flags. Guarded by the lock of the {@link ImportTracker}.
 */
final class BadRowLog implements AutoCloseable {
    private final Consumer<BadRow> listener;
    private final @Nullable RandomAccessFile file;
    private final Charset charset;

    /** Whether the file needs a byte-order mark to override the encoding of the flag. */
    private final boolean needsBom;

    /** The header above the last row; null after resuming, when it is not known. */
    private byte @Nullable [] header;

    /**
     * @param path null to report rows without saving them
     * @param sizeBytes the file's length at the last checkpoint; the rest is truncated
     * @param encoding that of the input files; null if it is detected
     */
    BadRowLog(
            @Nullable Path path,
            long sizeBytes,
            @Nullable Charset encoding,
            List<Path> inputs,
            Consumer<BadRow> listener)
            throws IOException {
        this.listener = listener;
        needsBom = path != null && encoding != null && !suits(encoding, inputs);
        charset = encoding == null || needsBom ? UTF_8 : encoding;
        file = path == null ? null : new RandomAccessFile(path.toFile(), "rw");
        if (file != null) {
            file.setLength(Math.min(sizeBytes, file.length()));
            file.seek(file.length());
        }
    }

    /**
     * Whether all rows can be written in an encoding. A file with a byte-order mark may have any
     * character.
     */
    private static boolean suits(Charset encoding, List<Path> inputs) throws IOException {
        for (Path input : inputs) {
            if (Files.isRegularFile(input) && TextFile.hasByteOrderMark(input)) {
                return encoding.equals(UTF_8);
            }
        }
        return encoding.canEncode() && "\n".getBytes(encoding).length == 1;
    }

    void add(BadRow row) {
        try {
            add(row, row.text().length == 0 ? null : new ByteArrayInputStream(row.text()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the bad rows: " + e.getMessage(), e);
        }
    }

    /**
     * @param text in UTF-8; null if the error has no text, as at the end of a truncated file
     */
    void add(BadRow row, @Nullable InputStream text) throws IOException {
        listener.accept(row);
        if (file == null || text == null) {
            return;
        }
        if (file.length() == 0 && needsBom) {
            file.write("\uFEFF".getBytes(UTF_8));
        }
        // An import leaves out a header that is repeated, as it is here after resuming.
        if (row.header().length > 0 && !Arrays.equals(header, row.header())) {
            writeLine(new ByteArrayInputStream(row.header()), file);
        }
        header = row.header();
        writeLine(text, file);
    }

    private void writeLine(InputStream text, RandomAccessFile target) throws IOException {
        // A channel would close the file when the import is interrupted.
        OutputStream out =
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        target.write(b);
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        target.write(bytes, offset, length);
                    }
                };
        if (charset.equals(UTF_8)) {
            text.transferTo(out);
        } else {
            try (Writer encoded = new OutputStreamWriter(out, charset)) {
                new InputStreamReader(text, UTF_8).transferTo(encoded);
            }
        }
        target.write('\n');
    }

    long sizeBytes() {
        try {
            return file == null ? 0 : file.getFilePointer();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
