package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreWrite;
import dev.stator.storageengine.background.BackgroundWork;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A table file of RocksDB in the directory of its store, under a name that RocksDB ignores. */
final class RocksStoreFile implements StoreFile {
    private static final Logger LOG = LoggerFactory.getLogger(RocksStoreFile.class);
    private static final String PREFIX = "incoming-";

    private final Path path;
    private final Options options;
    private final EnvOptions fileOptions;
    private final Runnable awaitCompaction;
    private final ScratchBuffers scratch = new ScratchBuffers();
    private @Nullable SstFileWriter writer;
    private boolean discarded;
    private byte[] firstKey = DamageSearch.END;

    /**
     * Begins a file.
     *
     * @param options those of the store's items; both sets of options are freed with the file
     * @param awaitCompaction waits, for a bounded time, until the store can take one more file
     */
    RocksStoreFile(
            Path directory, Options options, EnvOptions fileOptions, Runnable awaitCompaction) {
        this.path = directory.resolve(PREFIX + UUID.randomUUID());
        this.options = options;
        this.fileOptions = fileOptions;
        this.awaitCompaction = awaitCompaction;
    }

    /** Deletes what an earlier incarnation has not ingested. */
    static void deleteAllIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path file : left) {
                Files.deleteIfExists(file);
            }
        }
    }

    /**
     * Moves the unfinished files into the new store after an exchange, so that their paths stay
     * valid.
     */
    static void moveAll(Path from, Path to) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from, PREFIX + "*")) {
            for (Path file : files) {
                try {
                    Files.move(file, to.resolve(file.getFileName()));
                } catch (NoSuchFileException e) {
                    LOG.debug("{} was discarded meanwhile", file);
                }
            }
        } catch (NoSuchFileException | NotDirectoryException e) {
            LOG.debug("{} has no files", from);
        }
    }

    synchronized byte[] firstKey() {
        return firstKey;
    }

    Path path() {
        return path;
    }

    @Override
    public synchronized void append(List<StoreWrite> rows) throws IOException {
        try {
            if (writer == null && !rows.isEmpty()) {
                firstKey = rows.getFirst().key();
            }
            SstFileWriter target = writer();
            for (StoreWrite row : rows) {
                StoreWrite.Put put = (StoreWrite.Put) row;
                target.put(scratch.key(put.key()), scratch.checksummed(put.key(), put.value()));
                BackgroundWork.yieldIfDue();
            }
        } catch (RocksDBException e) {
            throw new StoreException("cannot write " + path + ": " + e.getMessage(), e);
        }
    }

    private SstFileWriter writer() throws StoreException, RocksDBException {
        if (discarded) {
            throw new StoreException(path + " was discarded");
        }
        if (writer == null) {
            writer = new SstFileWriter(fileOptions, options);
            writer.open(path.toString());
        }
        return writer;
    }

    @Override
    public void finish() throws IOException {
        complete();
        awaitCompaction.run();
    }

    private synchronized void complete() throws StoreException {
        try {
            writer().finish();
            try (SstFileReader reader = new SstFileReader(options)) {
                reader.open(path.toString());
                reader.verifyChecksum();
            }
        } catch (RocksDBException e) {
            throw new StoreException("cannot finish " + path + ": " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized void discard() {
        discarded = true;
        if (writer != null) {
            writer.close();
        }
        fileOptions.close();
        options.close();
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.warn("{} stays until the next start: {}", path, e.toString());
        }
    }
}
