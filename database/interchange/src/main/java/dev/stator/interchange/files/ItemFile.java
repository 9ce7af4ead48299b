package dev.stator.interchange.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.RecordReader;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.WarningSink;
import dev.stator.interchange.csv.CsvHeader;
import dev.stator.interchange.csv.CsvItemReader;
import dev.stator.interchange.csv.CsvOptions;
import dev.stator.interchange.ion.IonTextReader;
import dev.stator.interchange.json.JsonDocumentReader;
import dev.stator.interchange.json.JsonLinesReader;
import dev.stator.interchange.json.JsonTarget;
import dev.stator.interchange.json.TypeOverrides;
import dev.stator.interchange.text.LookaheadBuffer;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file with items, in whatever format.
 *
 * @param content of a file that is in memory, which the path then only names; else null
 */
public record ItemFile(Path path, Options options, @Nullable Bytes content) {
    private static final Pattern COMPRESSED_NAME =
            Pattern.compile(".*\\.(gz|zst)", Pattern.CASE_INSENSITIVE);
    private static final Pattern CSV_NAME =
            Pattern.compile(".*\\.[ct]sv(\\.gz)?", Pattern.CASE_INSENSITIVE);

    /**
     * The options for reading the file.
     *
     * @param format null to recognise it
     * @param encoding null to recognise it, see {@link TextFile}
     * @param target the name of the table that the items are for; empty if it does not matter
     */
    public record Options(
            @Nullable Format format,
            @Nullable Charset encoding,
            CsvOptions csv,
            TypeOverrides json,
            String target) {
        public Options(@Nullable Format format, @Nullable Charset encoding, CsvOptions csv) {
            this(format, encoding, csv, TypeOverrides.NONE, "");
        }
    }

    public ItemFile(Path path, Options options) {
        this(path, options, null);
    }

    private InputStream text(LongConsumer bytesRead) throws IOException {
        InputStream raw =
                content == null
                        ? Files.newInputStream(path)
                        : new ByteArrayInputStream(content.unsafeArray());
        return TextFile.open(raw, path, options.encoding, bytesRead);
    }

    private boolean canBeReopened() {
        return content != null || Files.isRegularFile(path);
    }

    private static void refuseWrapping(String name, String start) throws IOException {
        if (start.startsWith("```")) {
            throw new UnreadableFileException(
                    name, "begins with the code fence of Markdown; remove its two lines");
        }
        if (start.startsWith("//") || start.startsWith("/*")) {
            throw new UnreadableFileException(
                    name, "begins with a comment, which no format here has; remove it");
        }
        if (start.regionMatches(true, 0, "<!doctype", 0, 9) || start.startsWith("<html")) {
            throw new UnreadableFileException(name, "a web page, and no data");
        }
        if (start.startsWith("<?xml")) {
            throw new UnreadableFileException(name, "XML; convert it to CSV or JSON first");
        }
    }

    /**
     * Opens the file.
     *
     * @param warnings receives what was guessed or skipped, now and while records are read
     * @param bytesRead is called repeatedly with the number of the file's bytes that have been read
     */
    public RecordReader open(WarningSink warnings, LongConsumer bytesRead) throws IOException {
        InputStream in = text(bytesRead);
        WarningSink named = warnings.forFile(path.toString());
        try {
            byte[] head = head(in);
            String name = path.toString();
            if (head.length == 0) {
                checkEmpty(named);
                return new JsonLinesReader(in, name, options.json);
            }
            return switch (format(head)) {
                case JSONL -> new JsonLinesReader(in, name, options.json);
                case JSON -> new JsonDocumentReader(in, name, target(), () -> tables(head), named);
                case ION -> new IonTextReader(in, name);
                case CSV ->
                        new CsvItemReader(
                                new Reopened(in, bytesRead), name, head, options.csv, named);
            };
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
    }

    /**
     * Returns the tables that the file names, as requests of BatchWriteItem and NoSQL Workbench
     * models do; none for a file of plain items. May read the whole file.
     */
    public SequencedSet<String> tables() throws IOException {
        try (InputStream in = text(bytes -> {})) {
            byte[] head = head(in);
            return format(head) == Format.JSON ? tables(head) : new LinkedHashSet<>();
        }
    }

    private SequencedSet<String> tables(byte[] head) throws IOException {
        InputStream in = canBeReopened() ? text(bytes -> {}) : new ByteArrayInputStream(head);
        return JsonDocumentReader.tablesIn(in, path.toString(), target());
    }

    /** Returns the beginning of a text, with its whole first line unless that is too long. */
    private static byte[] head(InputStream in) throws IOException {
        byte[] head = TextFile.head(in, TextFile.HEAD_BYTES);
        for (byte b : head) {
            if (b == '\n' || b == '\r') {
                return head;
            }
        }
        return TextFile.head(in, LookaheadBuffer.RECORD_BYTES_MAX + 1);
    }

    /**
     * Fails if the file may not be empty. JSON Lines and DynamoDB's data files have no bytes for an
     * empty table.
     */
    private void checkEmpty(Consumer<String> warnings) throws IOException {
        if (COMPRESSED_NAME.matcher(path.toString()).matches()
                && Files.isRegularFile(path)
                && Files.size(path) == 0) {
            throw new UnreadableFileException(
                    path.toString(), "has no bytes, so its compression is cut off");
        }
        boolean isCsv =
                options.format == null
                        ? CSV_NAME.matcher(path.toString()).matches()
                        : options.format == Format.CSV;
        if (isCsv && options.csv.columns().isEmpty()) {
            throw new UnreadableFileException(path.toString(), "is empty, without even a header");
        }
        warnings.accept("is empty");
    }

    private JsonTarget target() {
        return new JsonTarget(options.target, options.csv.keys(), options.json);
    }

    private Format format(byte[] head) throws IOException {
        Format format = options.format;
        if (format == null) {
            CsvHeader header = CsvHeader.of(head, options.csv);
            if (header == CsvHeader.NONE) {
                refuseWrapping(
                        path.toString(),
                        new String(head, 0, Math.min(head.length, 100), UTF_8).strip());
            }
            format =
                    header == CsvHeader.TYPED
                            ? Format.CSV
                            : Format.of(head, header == CsvHeader.PLAIN);
        }
        return format == Format.JSONL && JsonDocumentReader.beginsWithEnvelope(head, target())
                ? Format.JSON
                : format;
    }

    /** Returns the stream that is already open first, and reopens the file for each later pass. */
    private final class Reopened implements CsvItemReader.Source {
        private final LongConsumer bytesRead;
        private @Nullable InputStream first;

        Reopened(InputStream first, LongConsumer bytesRead) {
            this.first = first;
            this.bytesRead = bytesRead;
        }

        @Override
        public InputStream open() throws IOException {
            InputStream opened = first;
            first = null;
            if (opened != null) {
                return opened;
            }
            if (!canBeReopened()) {
                throw new UnreadableFileException(
                        path.toString(),
                        "a pipe, and such a table has to be read twice; save it in a file first");
            }
            return text(bytesRead);
        }
    }
}
