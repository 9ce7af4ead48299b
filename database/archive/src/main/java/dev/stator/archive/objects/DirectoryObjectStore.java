package dev.stator.archive.objects;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.stator.storageengine.disk.FileDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.UUID;

/**
 * An object store in a directory, with one file for each object. Several processes may share it. An
 * object is written and synced under a temporary name, and then linked to its own: a link fails if
 * the name is taken.
 *
 * <p>The temporary files lie in a directory that also identifies the store. If that is gone, the
 * store is unmounted or has been moved. It then counts as down, and its objects do not count as
 * missing.
 */
public final class DirectoryObjectStore implements ObjectStore {
    private static final String INCOMING = ".incoming";

    /** A temporary file of this age has no writer any more. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    /**
     * A link is retried because a delete removes empty directories, even one that a writer has just
     * created.
     */
    private static final int LINK_ATTEMPTS_MAX = 10;

    private final Path root;
    private final Path incoming;
    private final DirectoryCalls calls = new DirectoryCalls();
    private volatile boolean isPrepared;

    /** Touches no file. The directory is created with the first object, or by {@link #prepare}. */
    public DirectoryObjectStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
        this.incoming = this.root.resolve(INCOMING);
    }

    /** Creates the directory if it is missing, and deletes what killed writers have left. */
    public synchronized void prepare() throws IOException {
        if (isPrepared) {
            return;
        }
        FileDisk.createDirectories(incoming);
        Instant abandoned = Instant.now().minus(ABANDONED_AFTER);
        for (Map.Entry<String, BasicFileAttributes> file : entries(incoming, "").entrySet()) {
            if (file.getValue().lastModifiedTime().toInstant().isBefore(abandoned)) {
                Files.deleteIfExists(incoming.resolve(file.getKey()));
            }
        }
        isPrepared = true;
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        ObjectNames.checkCreate(name, bytes);
        prepare();
        checkPresent();
        Path file = root.resolve(name);
        Path temporary = incoming.resolve(UUID.randomUUID().toString());
        try {
            write(temporary, bytes);
            boolean isOwn = publish(temporary, file) || Arrays.equals(read(name), bytes);
            syncDirectories(file);
            return isOwn;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static void write(Path file, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, CREATE_NEW, WRITE)) {
            new CallBuffer(bytes).writeTo(channel);
            channel.force(true);
        }
    }

    /** Gives the temporary file its name. Returns false if the name is taken. */
    private boolean publish(Path temporary, Path file) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Files.createDirectories(parentOf(file));
                link(temporary, file);
                return true;
            } catch (NoSuchFileException | FileAlreadyExistsException e) {
                if (Files.isRegularFile(file)) {
                    return false;
                }
                checkPresent();
                if (attempt == LINK_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private void link(Path temporary, Path file) throws IOException {
        try {
            Files.createLink(file, temporary);
        } catch (NoSuchFileException | FileAlreadyExistsException e) {
            throw e;
        } catch (FileSystemException | UnsupportedOperationException noLinks) {
            // Without hard links, only the writers of this process exclude each other.
            synchronized (this) {
                Files.move(temporary, file);
            }
        }
    }

    /**
     * Syncs all directories above a file, since another writer may have created one and not synced
     * it yet.
     */
    private void syncDirectories(Path file) throws IOException {
        for (Path below = file; !below.equals(root); below = parentOf(below)) {
            FileDisk.syncDirectory(parentOf(below));
        }
    }

    @Override
    public byte[] read(String name) throws IOException {
        ObjectNames.check(name);
        return read(name, 0, OptionalInt.empty());
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        ObjectNames.checkRange(name, offset, length);
        return read(name, offset, OptionalInt.of(length));
    }

    private byte[] read(String name, long offset, OptionalInt length) throws IOException {
        try (CallBuffer buffer = new CallBuffer()) {
            return calls.execute(name, () -> fill(buffer, name, offset, length)).bytes();
        }
    }

    /** Without a length, reads the entire object. */
    private CallBuffer fill(CallBuffer buffer, String name, long offset, OptionalInt length)
            throws IOException {
        try (FileChannel channel = open(name)) {
            long size = length.isPresent() ? length.getAsInt() : channel.size();
            if (length.isEmpty() && size > OBJECT_BYTES_MAX) {
                throw DamagedObjectException.tooLarge(name, size);
            }
            if (!buffer.readFrom(channel.position(offset), (int) size)) {
                throw DamagedObjectException.endsBefore(name, offset + size);
            }
            return buffer;
        }
    }

    private FileChannel open(String name) throws IOException {
        try {
            return FileChannel.open(root.resolve(name));
        } catch (NoSuchFileException _) {
            checkPresent();
            throw new MissingObjectException(name);
        }
    }

    @Override
    public List<Listed> list(String prefix, String after, int limit) throws IOException {
        ObjectNames.checkList(prefix, limit);
        return calls.execute(
                prefix,
                () -> {
                    List<Listed> found = new ArrayList<>();
                    collect(
                            prefix.substring(0, prefix.lastIndexOf('/') + 1),
                            prefix,
                            after,
                            limit,
                            found);
                    checkPresent();
                    return found;
                });
    }

    /** Adds the objects below a directory, whose name is empty or ends with a slash. */
    private void collect(
            String directory, String prefix, String after, int limit, List<Listed> found)
            throws IOException {
        for (var entry : entries(root.resolve(directory), directory).entrySet()) {
            String name = entry.getKey();
            if (found.size() == limit) {
                return;
            } else if (!name.startsWith(prefix)) {
                continue;
            }
            boolean isLater = name.compareTo(after) > 0;
            if (entry.getValue().isDirectory() && (isLater || after.startsWith(name))) {
                collect(name, prefix, after, limit, found);
            } else if (entry.getValue().isRegularFile() && isLater) {
                found.add(new Listed(name, entry.getValue().size()));
            }
        }
    }

    /** Returns a directory's entries by their whole names. Those of directories end in a slash. */
    private static Map<String, BasicFileAttributes> entries(Path directory, String ownName)
            throws IOException {
        Map<String, BasicFileAttributes> entries = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = ownName + file.getFileName();
                try {
                    if (ObjectNames.isValid(name)) {
                        var attributes = Files.readAttributes(file, BasicFileAttributes.class);
                        entries.put(attributes.isDirectory() ? name + "/" : name, attributes);
                    }
                } catch (NoSuchFileException _) {
                    // It was deleted meanwhile.
                }
            }
        } catch (NoSuchFileException | NotDirectoryException _) {
            return Map.of();
        } catch (DirectoryIteratorException e) {
            throw new IOException(directory + " cannot be listed", e);
        }
        return entries;
    }

    @Override
    public void delete(String name) throws IOException {
        ObjectNames.check(name);
        Path file = root.resolve(name);
        if (!Files.deleteIfExists(file)) {
            checkPresent();
            return;
        }
        // Deleting a directory fails unless it is empty.
        Path directory = parentOf(file);
        while (!directory.equals(root) && directory.toFile().delete()) {
            directory = parentOf(directory);
        }
    }

    private void checkPresent() throws IOException {
        if (isPrepared && !Files.isDirectory(incoming)) {
            throw new IOException(
                    "the directory " + root + " is gone or not mounted: it has no " + INCOMING);
        }
    }

    private static Path parentOf(Path file) {
        return Objects.requireNonNull(file.getParent());
    }
}
