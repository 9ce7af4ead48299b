package dev.stator.server.endpoint.console;

import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.Change;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.WarningSink;
import dev.stator.interchange.csv.CsvColumns;
import dev.stator.interchange.files.ItemFile;
import dev.stator.interchange.json.JsonLinesReader;
import dev.stator.interchange.json.JsonWriter;
import dev.stator.interchange.json.TypeOverrides;
import dev.stator.model.Bytes;
import dev.stator.model.error.ApiException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/**
 * Turns a file into items, or items into CSV, with the readers and writers of {@code stator import}
 * and {@code stator export}. It touches no table: the console reads and writes the items itself. A
 * request is a line of {@link ReadingOptions}, and then the file.
 */
public enum FileConversion {
    /**
     * Answers with the requests of BatchWriteItem, the bad rows, and what the reader has guessed.
     */
    READ_FILE("read-file", "application/json"),
    /** Converts JSON Lines to CSV. */
    WRITE_CSV("write-csv", "text/csv; charset=utf-8");

    public static final int FILE_BYTES_MAX = 10 << 20;

    private static final int OPTIONS_BYTES_MAX = 64 << 10;
    private static final int MESSAGES_MAX = 100;

    private final String path;
    private final String contentType;

    FileConversion(String name, String contentType) {
        this.path = ConsoleSite.PATH + "/" + name;
        this.contentType = contentType;
    }

    public static Optional<FileConversion> at(String path) {
        return List.of(values()).stream().filter(each -> each.path.equals(path)).findAny();
    }

    /** Returns the content type of the answer. */
    public String contentType() {
        return contentType;
    }

    /**
     * Writes the answer. That may take seconds.
     *
     * @throws ApiException if the request or the file as a whole cannot be read
     */
    public void convert(byte[] request, OutputStream answer) {
        int lineEnd = 0;
        while (lineEnd < request.length && request[lineEnd] != '\n') {
            lineEnd++;
        }
        if (lineEnd == request.length || lineEnd > OPTIONS_BYTES_MAX) {
            throw ApiException.validation(
                    "The request must begin with a line of options of at most 64 KiB");
        }
        if (request.length - lineEnd - 1 > FILE_BYTES_MAX) {
            throw ApiException.validation(
                    "The console converts at most %d MiB. Use stator import or stator export."
                            .formatted(FILE_BYTES_MAX >> 20));
        }
        ReadingOptions options = ReadingOptions.parse(request, lineEnd);
        Bytes content = Bytes.copyOf(request, lineEnd + 1, request.length);
        try {
            switch (this) {
                case READ_FILE -> readFile(options, content, answer);
                case WRITE_CSV -> writeCsv(options, content, answer);
            }
        } catch (IOException | BadRecordException e) {
            throw ApiException.validation(String.valueOf(e.getMessage()));
        }
    }

    private static void readFile(ReadingOptions options, Bytes content, OutputStream answer)
            throws IOException {
        // The decompressed size of a file would be unbounded.
        if (content.startsWith(Bytes.wrap(new byte[] {0x1F, (byte) 0x8B}))) {
            throw ApiException.validation(options.fileName() + ": is compressed; unpack it first");
        }
        ItemFile file = new ItemFile(Path.of(options.fileName()), options.file(), content);
        WarningSample notes = new WarningSample();
        WarningSample badRows = new WarningSample();
        try (RecordReader reader = file.open(notes, _ -> {});
                JsonGenerator out = JsonWriter.to(answer)) {
            out.writeStartObject();
            out.writeArrayPropertyStart("Requests");
            for (ItemRecord row = reader.next(); row != null; row = reader.next()) {
                checked(row, options, badRows).ifPresent(change -> write(change, out));
            }
            out.writeEndArray();
            notes.write("Notes", out);
            badRows.write("BadRows", out);
            out.writeEndObject();
        }
    }

    private static Optional<Change> checked(
            ItemRecord row, ReadingOptions options, WarningSample badRows) {
        try {
            Change change = row.change();
            change.check(options.key());
            return Optional.of(change);
        } catch (BadRecordException e) {
            badRows.accept(e.position() + ": " + e.getMessage());
        } catch (ApiException e) {
            badRows.accept(row.position() + ": " + e.error().message());
        }
        return Optional.empty();
    }

    private static void write(Change change, JsonGenerator out) {
        boolean puts = change instanceof Change.Put;
        out.writeStartObject();
        out.writeObjectPropertyStart(puts ? "PutRequest" : "DeleteRequest");
        out.writeName(puts ? "Item" : "Key");
        JsonWriter.write(change.attributes().attributes(), out);
        out.writeEndObject();
        out.writeEndObject();
    }

    private static void writeCsv(ReadingOptions options, Bytes lines, OutputStream answer)
            throws IOException, BadRecordException {
        CsvColumns columns = new CsvColumns(options.key().names());
        try (RecordReader items = itemsIn(lines)) {
            for (ItemRecord item = items.next(); item != null; item = items.next()) {
                if (!columns.add(item.change().attributes())) {
                    throw ApiException.validation(
                            "The items have more than %,d attribute names: export JSON Lines"
                                    .formatted(CsvColumns.COLUMNS_MAX));
                }
            }
        }
        try (RecordReader items = itemsIn(lines)) {
            columns.write(items, ',', answer);
        }
    }

    private static RecordReader itemsIn(Bytes lines) {
        return new JsonLinesReader(
                new ByteArrayInputStream(lines.unsafeArray()), "items", TypeOverrides.NONE);
    }

    /** Keeps the first messages, and counts all. */
    private static final class WarningSample implements WarningSink {
        private final List<String> first = new ArrayList<>();
        private long count;

        @Override
        public void accept(String message) {
            if (count++ < MESSAGES_MAX) {
                first.add(message);
            }
        }

        void write(String name, JsonGenerator out) {
            out.writeObjectPropertyStart(name);
            out.writeNumberProperty("Count", count);
            out.writeArrayPropertyStart("First");
            first.forEach(out::writeString);
            out.writeEndArray();
            out.writeEndObject();
        }
    }
}
