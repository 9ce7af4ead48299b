package dev.stator.server.startup.directory;

import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.FileDisk;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The locked data directory of a starting node. It undoes the writes of a refused start. */
public final class DataDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private final FileDisk disk;

    /** The directory and those of its parents that this start has created, innermost first. */
    private final List<Path> created;

    /**
     * The state to restore. It is present once this incarnation may have written to the directory.
     */
    private Optional<IdentityFiles.PriorState> priorState = Optional.empty();

    private DataDirectory(FileDisk disk, List<Path> created) {
        this.disk = disk;
        this.created = created;
    }

    /** Locks a directory, and creates it where it is missing. */
    public static DataDirectory lock(Path path) throws IOException {
        checkName(path.toAbsolutePath());
        List<Path> missing = new ArrayList<>();
        for (Path each = path.toAbsolutePath().normalize();
                each != null && Files.notExists(each);
                each = each.getParent()) {
            missing.add(each);
        }
        return new DataDirectory(FileDisk.open(path), missing);
    }

    /** Refuses a path that would reach the operating system as another one. */
    private static void checkName(Path path) throws FileSystemException {
        // Java replaces the characters that it cannot decode, and resolves paths against the
        // result.
        Path working = Path.of("").toAbsolutePath();
        if (path.startsWith(working) && Files.notExists(working)) {
            throw new FileSystemException(
                    path.toString(),
                    null,
                    "the name of the current directory is not in the locale's character set; set LC_ALL, or start elsewhere");
        }
        // JNI gives RocksDB these characters in an encoding of its own.
        if (path.normalize()
                .toString()
                .codePoints()
                .anyMatch(Character::isSupplementaryCodePoint)) {
            throw new FileSystemException(
                    path.toString(),
                    null,
                    "its path has an emoji or another character above U+FFFF");
        }
    }

    Path path() {
        return disk.path();
    }

    public Disk disk() {
        return disk;
    }

    public IdentityFiles identityFiles() {
        return new IdentityFiles(disk);
    }

    /**
     * Saves the state that {@link #restore} needs. Call it before the first write of an
     * incarnation.
     */
    void savePriorState() throws IOException {
        priorState = Optional.of(identityFiles().priorState());
    }

    /**
     * Restores the directory to its state before the start, and releases it. Call it only if no
     * other node knows this incarnation: such a node would treat the directory as a stale copy.
     *
     * @param isRefused whether it is certain that no cluster has accepted a new identity
     */
    public void restore(boolean isRefused) {
        // A stop interrupts the starting thread, which closes the file that it uses. Clearing the
        // flag is not enough: Thread.interrupt wakes the thread first, and looks for a file later.
        CompletableFuture.runAsync(
                        () -> undoWrites(isRefused), Thread.ofPlatform().name("undo-start")::start)
                .join();
    }

    private void undoWrites(boolean isRefused) {
        try {
            if (priorState.isPresent()) {
                identityFiles().undoStart(priorState.get(), isRefused);
            }
            disk.closeWithoutTrace();
            for (Path directory : created) {
                Files.delete(directory);
            }
        } catch (DirectoryNotEmptyException inUse) {
            LOG.debug("{} stays: it is not empty", inUse.getFile());
        } catch (IOException e) {
            LOG.warn("{} keeps traces of this start: {}", path(), StartFailures.describe(e));
        }
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }
}
