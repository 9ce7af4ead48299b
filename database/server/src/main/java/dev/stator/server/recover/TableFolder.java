package dev.stator.server.recover;

import dev.stator.interchange.json.JsonWriter;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.disk.FileDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Writes one table in the layout of a dynamodump, and resumes where an earlier run has stopped.
 *
 * <pre>
 * schema.json           see TableSchemaFile; it is written last
 * data/000001.json.gz   {"Item":{…}} on each line; the folder is data.part until it is complete
 * .progress             table-id(varint) files(varint) last-key(bytes) of the durable files
 * </pre>
 */
final class TableFolder implements TableItems.ItemSink, AutoCloseable {
    /** A file ends after this much JSON. An interruption loses at most one file. */
    static final long FILE_BYTES = 64L << 20;

    private static final int BUFFER_BYTES = 64 << 10;
    private static final String DATA = "data";
    private static final String UNFINISHED = "data.part";

    private final Path path;
    private final FoundTable table;
    private final long fileBytes;
    private final Disk disk;
    private final DurableFile progress;
    private final boolean isComplete;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private long files;
    private byte[] lastKey = {};
    private @Nullable OutputStream open;
    private long openBytes;

    TableFolder(Path path, Disk disk, FoundTable table, long fileBytes) throws IOException {
        this.path = path;
        this.disk = disk;
        this.table = table;
        this.fileBytes = fileBytes;
        this.progress = new DurableFile(disk, ".progress");
        this.isComplete = Files.exists(path.resolve(DATA));
        Optional<BinaryReader> saved = progress.read().map(BinaryReader::new);
        if (saved.isEmpty()) {
            saveProgress();
        } else if (saved.get().readVarint() == table.id().value()) {
            files = saved.get().readVarint();
            lastKey = saved.get().readByteArray();
        } else {
            throw new IOException(
                    path
                            + " holds another table; use a file system that tells upper from lower case");
        }
        if (!isComplete) {
            Files.createDirectories(path.resolve(UNFINISHED));
        }
    }

    @Override
    public void accept(byte[] key, Item item) throws IOException {
        if (isComplete || Arrays.compareUnsigned(key, lastKey) <= 0) {
            return;
        }
        line.reset();
        try (JsonGenerator json = JsonWriter.to(line)) {
            json.writeStartObject().writeName("Item");
            JsonWriter.write(item.attributes(), json);
            json.writeEndObject();
        }
        line.write('\n');
        if (open == null) {
            open = new FastGzip(Files.newOutputStream(nextFile()));
            openBytes = 0;
        }
        line.writeTo(open);
        openBytes += line.size();
        lastKey = key;
        if (openBytes >= fileBytes) {
            endFile();
        }
    }

    private Path nextFile() {
        return path.resolve(UNFINISHED)
                .resolve(String.format(Locale.ROOT, "%06d.json.gz", files + 1));
    }

    private void endFile() throws IOException {
        close();
        sync(nextFile());
        FileDisk.syncDirectory(path.resolve(UNFINISHED));
        files++;
        saveProgress();
    }

    private static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    private void saveProgress() throws IOException {
        BinaryWriter writer = new BinaryWriter();
        writer.writeVarint(table.id().value());
        writer.writeVarint(files);
        writer.writeBytes(lastKey);
        progress.replace(writer.toByteArray());
    }

    /** Completes the folder after the last item. It is durable when this returns. */
    void finish() throws IOException {
        if (open != null) {
            endFile();
        }
        if (!isComplete) {
            Files.deleteIfExists(nextFile());
            disk.rename(UNFINISHED, DATA);
        }
        if (table.record().isPresent()) {
            sync(
                    Files.write(
                            path.resolve(TableSchemaFile.NAME),
                            TableSchemaFile.of(table.record().get())));
        }
        disk.syncDirectory();
    }

    @Override
    public void close() throws IOException {
        OutputStream last = open;
        open = null;
        if (last != null) {
            last.close();
        }
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream target) throws IOException {
            super(target, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
