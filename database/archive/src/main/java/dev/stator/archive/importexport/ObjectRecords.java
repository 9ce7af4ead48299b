package dev.stator.archive.importexport;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import dev.stator.archive.objects.ZstdLibrary;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.csv.CellType;
import dev.stator.interchange.csv.ImportCsvReader;
import dev.stator.interchange.ion.IonTextReader;
import dev.stator.interchange.json.JsonLinesReader;
import dev.stator.interchange.json.TypeOverrides;
import dev.stator.interchange.text.GzipStream;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The records of one object of an import. It holds a few ranges of the object and one record,
 * however much the object expands to.
 */
final class ObjectRecords implements AutoCloseable {
    /**
     * The most text from one record's end to the next one's. An item of 400 KB takes up to seven
     * times as much in DynamoDB JSON.
     */
    static final int RECORD_BYTES_MAX = 4 << 20;

    private static final int BUFFER_BYTES = 64 << 10;

    /** The zstd window is 32 MiB at most. It is native memory, and levels up to 20 fit it. */
    private static final int WINDOW_LOG_MAX = 25;

    /** The rest of the object cannot be read, because its content is invalid. */
    static final class UnreadableException extends Exception {
        private static final long serialVersionUID = 1L;

        UnreadableException(String reason) {
            super(reason, null, false, false);
        }
    }

    private final TableDescriptor table;
    private final ImportExportSpec.Import spec;
    private final ObjectBytes ranges;
    private @Nullable InputStream text;
    private @Nullable RecordReader reader;
    private long sinceRecordBytes;
    private long textBytes;

    ObjectRecords(ImportExport importExport, ObjectBytes ranges) {
        this.table = importExport.table();
        this.spec =
                importExport.spec()
                                instanceof
                                ImportExportSpec.ObjectImport(ImportExportSpec.Import asked)
                        ? asked
                        : (ImportExportSpec.Import) importExport.spec();
        this.ranges = ranges;
    }

    ObjectBytes bytes() {
        return ranges;
    }

    /** Returns how much text was read, with the spaces, comments and tables between records. */
    long textBytes() {
        return textBytes;
    }

    /** Returns the next record, or null at the end. It does not call the bucket. */
    @Nullable ItemRecord next() throws UnreadableException {
        try {
            if (reader == null) {
                reader = open();
            }
            ItemRecord record = reader.next();
            sinceRecordBytes = 0;

            return record;
        } catch (IOException e) {

            throw new UnreadableException(reasonOf(e));
        }
    }

    private String reasonOf(IOException failure) {
        return failure instanceof UnreadableFileException unreadable
                ? unreadable.reason().fact()
                : "it is not complete and valid "
                        + spec.compression()
                        + " ("
                        + Objects.requireNonNullElse(failure.getMessage(), "cut short")
                        + ")";
    }

    private RecordReader open() throws IOException {
        InputStream plain =
                switch (spec.compression()) {
                    case NONE -> ranges;
                    case GZIP -> new GzipStream(ranges);
                    case ZSTD -> {
                        ZstdLibrary.load();
                        yield new ZstdInputStreamNoFinalizer(ranges).setLongMax(WINDOW_LOG_MAX);
                    }
                };
        text = plain;
        InputStream in = TextFile.ofImport(new BoundedText(plain), spec.compression().name());
        return switch (spec.format()) {
            case DYNAMODB_JSON -> new JsonLinesReader(in, "", TypeOverrides.NONE, true);
            case ION -> new IonTextReader(in, "");
            case CSV -> new ImportCsvReader(in, "", csvLayout());
        };
    }

    private ImportCsvReader.Layout csvLayout() {
        Map<String, CellType> types = new HashMap<>();
        table.schema()
                .attributeDefinitions()
                .forEach((name, type) -> types.put(name, CellType.valueOf(type.name())));
        return new ImportCsvReader.Layout(
                spec.delimiter().orElse(",").charAt(0), spec.headers(), table.key().names(), types);
    }

    /** Frees the decompressor's native memory. */
    @Override
    public void close() {
        try {
            if (text != null) {
                text.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("no file or connection is open", e);
        }
    }

    /** Fails once too much text was read without the end of a record. */
    private final class BoundedText extends FilterInputStream {
        BoundedText(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (sinceRecordBytes > RECORD_BYTES_MAX) {
                throw new UnreadableFileException(
                        "",
                        "more than "
                                + (RECORD_BYTES_MAX >> 20)
                                + " MiB of text without the end of an item");
            }
            int read = super.read(target, offset, Math.min(length, BUFFER_BYTES));
            sinceRecordBytes += Math.max(0, read);
            textBytes += Math.max(0, read);
            return read;
        }
    }
}
