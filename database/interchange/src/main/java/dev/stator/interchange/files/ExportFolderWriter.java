package dev.stator.interchange.files;

import dev.stator.model.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/** Writes an export as DynamoDB does, see {@link ExportFolder}. */
public final class ExportFolderWriter {
    private final Path parent;
    private final ExportLayout layout;
    private final Instant start;
    private final List<DataFile> files = new ArrayList<>();

    /** The exported table. */
    public record Table(String arn, String id) {}

    /** Creates the export's folder below {@code parent}. */
    public ExportFolderWriter(Path parent, Instant start, int random) throws IOException {
        this.start = start.truncatedTo(ChronoUnit.MILLIS);
        this.parent = parent;
        layout = new ExportLayout("", "%014d-%08x".formatted(start.toEpochMilli(), random));
        Files.createDirectories(parent.resolve(layout.dataFolder(false)));
        Files.createFile(parent.resolve(layout.startedKey()));
    }

    /** Returns the export's folder. */
    public Path folder() {
        return Objects.requireNonNull(parent.resolve(layout.startedKey()).getParent());
    }

    /** Begins a data file. */
    public synchronized DataFile file() throws IOException {
        DataFile file = new DataFile("%016x.json.gz".formatted(files.size() + 1L));
        files.add(file);
        return file;
    }

    /** A file of the export. Owned by one thread. */
    public final class DataFile implements AutoCloseable {
        private final String key;
        private final MessageDigest digest = ExportFolder.md5();
        private final OutputStream out;
        private long items;

        private DataFile(String name) throws IOException {
            this.key = layout.dataFolder(false) + name;
            Path path = parent.resolve(key);
            out = new GZIPOutputStream(new DigestOutputStream(Files.newOutputStream(path), digest));
        }

        /** Writes lines of {@code {"Item":{…}}}. */
        public void write(byte[] lines, int count) throws IOException {
            out.write(lines);
            items += count;
        }

        @Override
        public void close() throws IOException {
            out.close();
        }

        private ExportLayout.FileEntry entry() {
            return new ExportLayout.FileEntry(key, items, Bytes.wrap(digest.digest()));
        }
    }

    /** Writes the manifests, which complete the export. All data files must be closed. */
    public synchronized void finish(Table table, Instant end) throws IOException {
        layout.writeManifests(
                new ExportLayout.Summary(
                        table.arn,
                        table.id,
                        start,
                        end,
                        start,
                        Optional.empty(),
                        ExportLayout.Destination.NONE,
                        "DYNAMODB_JSON",
                        0),
                files.stream().map(DataFile::entry).toList(),
                (key, content) -> Files.write(parent.resolve(key), content));
    }
}
