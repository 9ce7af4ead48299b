package dev.stator.interchange.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.UnreadableFileException;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens a file as UTF-8 text without a byte-order mark. Gzip and the Unicode encodings are detected
 * from the first bytes. Any other file is assumed to be UTF-8, and its reader reports invalid
 * bytes. Code pages are not guessed.
 */
public final class TextFile {
    /** The length of the prefix from which a format is detected. */
    public static final int HEAD_BYTES = 1 << 20;

    private static final int BUFFER_BYTES = 128 << 10;

    private static final int TAR_MAGIC_OFFSET = 257;

    /** The length of the prefix that identifies an unsupported binary format. */
    private static final int SIGNATURE_BYTES = TAR_MAGIC_OFFSET + 5;

    private static final int[] ZSTD = {0x28, 0xB5, 0x2F, 0xFD};
    private static final int SHOWN_CHARS = 10;
    private static final char REPLACEMENT = '\uFFFD';

    /** Matches any byte in a signature. */
    private static final int ANY = -1;

    private TextFile() {}

    /** The first bytes of an unsupported format, and the error message for it. */
    private record Signature(int[] start, String what) {}

    private record Encoding(Charset charset, int bomBytes) {}

    private static final Signature[] UNSUPPORTED = {
        new Signature(
                new int[] {'P', 'K', 3, 4},
                "an Excel workbook or a zip archive; save the sheet as CSV, or unpack it"),
        new Signature(
                new int[] {0xD0, 0xCF, 0x11, 0xE0}, "an old Excel workbook; save the sheet as CSV"),
        new Signature(ZSTD, "compressed with zstd; decompress it first"),
        new Signature(
                new int[] {'B', 'Z', 'h', ANY, '1', 'A', 'Y', '&'},
                "compressed with bzip2; decompress it first"),
        new Signature(
                new int[] {0xFD, '7', 'z', 'X', 'Z'}, "compressed with xz; decompress it first"),
        new Signature(new int[] {0xE0, 1, 0, 0xEA}, "binary Ion; convert it to Ion text first"),
        new Signature(
                new int[] {'P', 'A', 'R', '1', 0x15}, "Parquet; convert it to CSV or JSON first"),
        new Signature(new int[] {'%', 'P', 'D', 'F', '-'}, "a PDF document, and no data"),
        new Signature(new int[] {'7', 'z', 0xBC, 0xAF}, "a 7z archive; extract it first"),
    };

    /**
     * Opens a file.
     *
     * @param encoding null to recognise it
     * @param bytesRead is called repeatedly with the number of the file's bytes that have been read
     * @return a stream whose first {@link #HEAD_BYTES} can be marked and read again
     */
    public static InputStream open(Path file, @Nullable Charset encoding, LongConsumer bytesRead)
            throws IOException {
        return open(Files.newInputStream(file), file, encoding, bytesRead);
    }

    /** Opens the bytes of a file that come from elsewhere. The path only names it in errors. */
    public static InputStream open(
            InputStream raw, Path file, @Nullable Charset encoding, LongConsumer bytesRead)
            throws IOException {
        InputStream in = buffered(new CountingStream(raw, bytesRead));
        try {
            if (startsWith(head(in, 2), 0x1F, 0x8B)) {
                in = buffered(new GzipFileStream(in, file.toString()));
            }
            byte[] head = head(in, HEAD_BYTES);
            refuseUnsupported(head, file.toString());
            return decoded(in, head, encoding, file);
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /**
     * Returns the text of an object of ImportTable, which must be UTF-8, without a byte-order mark.
     *
     * @param compression the request's compression type; the stream is already decompressed
     */
    public static InputStream ofImport(InputStream plain, String compression) throws IOException {
        InputStream in = new BufferedInputStream(plain);
        byte[] head = head(in, SIGNATURE_BYTES);
        boolean isGzip = startsWith(head, 0x1F, 0x8B);
        if (isGzip || startsWith(head, ZSTD)) {
            throw new UnreadableFileException(
                    "",
                    "it is compressed by %s, and InputCompressionType is %s"
                            .formatted(isGzip ? "gzip" : "zstd", compression));
        }
        refuseUnsupported(head, "");
        Encoding encoding = encodingOf(head, null);
        if (!encoding.charset().equals(UTF_8)) {
            throw new UnreadableFileException(
                    "", "it is text in " + encoding.charset() + "; save it as UTF-8");
        }
        in.skipNBytes(encoding.bomBytes());
        return in;
    }

    private static void refuseUnsupported(byte[] head, String file) throws UnreadableFileException {
        for (Signature other : UNSUPPORTED) {
            if (startsWith(head, other.start)) {
                throw new UnreadableFileException(file, other.what);
            }
        }
        if (head.length > TAR_MAGIC_OFFSET
                && startsWith(
                        Arrays.copyOfRange(head, TAR_MAGIC_OFFSET - 1, SIGNATURE_BYTES),
                        0,
                        'u',
                        's',
                        't',
                        'a',
                        'r')) {
            throw new UnreadableFileException(file, "a tar archive; extract it first");
        }
    }

    /** Whether a regular file has a byte-order mark, which overrides a given encoding. */
    public static boolean hasByteOrderMark(Path file) throws IOException {
        try (InputStream raw = buffered(Files.newInputStream(file));
                InputStream in =
                        startsWith(head(raw, 2), 0x1F, 0x8B)
                                ? new GzipFileStream(raw, file.toString())
                                : raw) {
            byte[] head = in.readNBytes(4);
            return startsWith(head, 0xEF, 0xBB, 0xBF)
                    || startsWith(head, 0xFF, 0xFE)
                    || startsWith(head, 0xFE, 0xFF)
                    || startsWith(head, 0, 0, 0xFE, 0xFF);
        }
    }

    /** Returns the first bytes of a stream without consuming them. */
    public static byte[] head(InputStream in, int length) throws IOException {
        in.mark(length);
        byte[] head = in.readNBytes(length);
        in.reset();
        return head;
    }

    private static InputStream decoded(
            InputStream in, byte[] head, @Nullable Charset given, Path file) throws IOException {
        Encoding encoding = encodingOf(head, given);
        in.skipNBytes(encoding.bomBytes());
        return encoding.charset().equals(UTF_8)
                ? in
                : buffered(new TranscodingStream(in, encoding.charset(), file.toString()));
    }

    private static Encoding encodingOf(byte[] head, @Nullable Charset given) {
        Charset charset = given == null ? UTF_8 : given;
        int bomBytes = 0;
        if (startsWith(head, 0xEF, 0xBB, 0xBF)) {
            charset = UTF_8;
            bomBytes = 3;
        } else if (startsWith(head, 0xFF, 0xFE, 0, 0)) {
            charset = Charset.forName("UTF-32LE");
            bomBytes = 4;
        } else if (startsWith(head, 0, 0, 0xFE, 0xFF)) {
            charset = Charset.forName("UTF-32BE");
            bomBytes = 4;
        } else if (startsWith(head, 0xFF, 0xFE)) {
            charset = Charset.forName("UTF-16LE");
            bomBytes = 2;
        } else if (startsWith(head, 0xFE, 0xFF)) {
            charset = Charset.forName("UTF-16BE");
            bomBytes = 2;
        } else if (given == null && head.length >= 4 && head[0] != 0 && head[1] == 0) {
            charset = Charset.forName(head[2] == 0 ? "UTF-32LE" : "UTF-16LE");
        } else if (given == null && head.length >= 4 && head[0] == 0 && head[3] != 0) {
            charset = Charset.forName(head[1] == 0 ? "UTF-32BE" : "UTF-16BE");
        }
        return new Encoding(charset, bomBytes);
    }

    private static BufferedInputStream buffered(InputStream in) {
        return new BufferedInputStream(in, BUFFER_BYTES);
    }

    private static boolean startsWith(byte[] bytes, int... start) {
        if (bytes.length < start.length) {
            return false;
        }
        for (int i = 0; i < start.length; i++) {
            if (start[i] != ANY && (bytes[i] & 0xFF) != start[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the error for invalid UTF-8, with an excerpt in the most likely encoding. */
    public static Diagnostic notUtf8(byte[] text) {
        String utf8 = new String(text, UTF_8);
        if (utf8.chars().anyMatch(c -> c >= 0x80 && c != REPLACEMENT)) {
            int bad = utf8.indexOf(REPLACEMENT);
            return Diagnostic.of(
                    "a byte that is not UTF-8, as the rest is, behind \""
                            + shown(utf8.substring(Math.max(0, bad - SHOWN_CHARS), bad))
                            + "\"");
        }
        String read = new String(text, Charset.forName("windows-1252"));
        int at = 0;
        while (at < read.length() - 1 && read.charAt(at) < 0x80) {
            at++;
        }
        String shown =
                read.substring(
                        Math.max(0, at - SHOWN_CHARS), Math.min(read.length(), at + SHOWN_CHARS));
        String guess = "; in windows-1252 it would be \"" + shown(shown) + "\": if that is right, ";
        return new Diagnostic(
                "not UTF-8, though the file marks nothing else",
                guess + "give --encoding=windows-1252",
                guess + "convert the file from windows-1252 to UTF-8");
    }

    private static String shown(String text) {
        return text.replaceAll("\\p{Cntrl}", " ");
    }

    private static final class CountingStream extends FilterInputStream {
        private final LongConsumer bytesRead;
        private long total;

        CountingStream(InputStream in, LongConsumer bytesRead) {
            super(in);
            this.bytesRead = bytesRead;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int read = super.read(target, offset, length);
            total += Math.max(0, read);
            bytesRead.accept(total);
            return read;
        }

        @Override
        public boolean markSupported() {
            return false;
        }
    }

    /** Whether bytes are UTF-8. */
    public static boolean isUtf8(byte[] text) {
        return Arrays.equals(new String(text, UTF_8).getBytes(UTF_8), text);
    }
}
