package dev.stator.storageengine.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.FileOperationInfo;

/**
 * Notes how much of each file RocksDB has synced, so that the rest can be cut off before the next
 * start: then SIGKILL stands for a power failure, as with {@link
 * dev.stator.storageengine.disk.VolatileDisk}. That is enough, since RocksDB only appends. RocksDB
 * does not report the small files that it replaces as a whole, or changes of names; these survive.
 */
final class SyncedLengths extends AbstractEventListener {
    static final String NOTES = "synced-lengths";

    private final Path notes;
    private final Map<String, Long> written = new ConcurrentHashMap<>();

    SyncedLengths(Path directory) {
        super(
                EnabledEventCallback.SHOULD_BE_NOTIFIED_ON_FILE_IO,
                EnabledEventCallback.ON_FILE_WRITE_FINISH,
                EnabledEventCallback.ON_FILE_SYNC_FINISH);
        notes = directory.resolve(NOTES);
    }

    /** Truncates each file to its synced length, and deletes those that were never synced. */
    static void loseUnsynced(Path directory) throws IOException {
        Path notes = directory.resolve(NOTES);
        if (!Files.exists(notes)) {
            return;
        }
        Map<String, Long> synced = new LinkedHashMap<>();
        for (String line : Files.readAllLines(notes)) {
            String[] nameAndLength = line.split(" ", 2);
            synced.put(nameAndLength[0], Long.parseLong(nameAndLength[1]));
        }
        for (Map.Entry<String, Long> entry : synced.entrySet()) {
            Path file = directory.resolve(entry.getKey());
            if (entry.getValue() == 0) {
                Files.deleteIfExists(file);
            } else if (Files.exists(file)) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.truncate(entry.getValue());
                }
            }
        }
        Files.delete(
                // A name may be reused for an ingested file, whose writes RocksDB does not report.
                notes);
    }

    @Override
    public boolean shouldBeNotifiedOnFileIO() {
        return true;
    }

    /** Every write is at the end of its file; the offset that RocksDB reports is always zero. */
    @Override
    public void onFileWriteFinish(FileOperationInfo write) {
        if (!isOfStore(write)) {
            return;
        }
        String name = name(write);
        if (!written.containsKey(name)) {
            note(name, 0);
        }
        written.merge(name, write.getLength(), Long::sum);
    }

    @Override
    public void onFileSyncFinish(FileOperationInfo sync) {
        if (isOfStore(sync)) {
            note(name(sync), written.getOrDefault(name(sync), 0L));
        }
    }

    /** Returns whether a file is in the store's directory. */
    private boolean isOfStore(FileOperationInfo operation) {
        return Path.of(operation.getPath()).equals(notes.resolveSibling(name(operation)));
    }

    private static String name(FileOperationInfo operation) {
        return Path.of(operation.getPath()).getFileName().toString();
    }

    private synchronized void note(String name, long length) {
        try {
            Files.writeString(
                    notes,
                    name + " " + length + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
