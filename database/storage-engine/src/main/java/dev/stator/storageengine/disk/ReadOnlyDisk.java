package dev.stator.storageengine.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A directory of the file system that is only read, so it may be on a read-only mount. No node can
 * start in it while it is open, unless it has no lock file.
 */
public final class ReadOnlyDisk implements Disk {
    private final Path directory;
    private final Optional<DirectoryLock> lock;

    private ReadOnlyDisk(Path directory, Optional<DirectoryLock> lock) {
        this.directory = directory;
        this.lock = lock;
    }

    /**
     * @throws DirectoryLockedException if a node runs in the directory
     */
    public static ReadOnlyDisk open(Path directory) throws IOException {
        return new ReadOnlyDisk(directory, DirectoryLock.share(directory));
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        FileChannel channel = FileChannel.open(directory.resolve(name), StandardOpenOption.READ);
        return new FileDisk.ChannelFile(name, channel, false);
    }

    /** Opens a subdirectory without creating it. Listing a missing one fails. */
    @Override
    public Disk subdirectory(String name) {
        return new ReadOnlyDisk(directory.resolve(name), Optional.empty());
    }

    @Override
    public DiskFile create(String name) throws IOException {
        throw readOnly();
    }

    @Override
    public DiskFile openForPages(String name) throws IOException {
        throw readOnly();
    }

    @Override
    public void delete(String name) throws IOException {
        throw readOnly();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        throw readOnly();
    }

    @Override
    public void syncDirectory() throws IOException {
        throw readOnly();
    }

    private IOException readOnly() {
        return new IOException(directory + " is open for reading only");
    }

    @Override
    public void close() throws IOException {
        if (lock.isPresent()) {
            lock.get().close();
        }
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
