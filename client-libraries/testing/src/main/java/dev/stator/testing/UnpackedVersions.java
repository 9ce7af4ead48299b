package dev.stator.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The versions of the program that are unpacked in a directory, each in its own subdirectory. Only
 * the {@link #KEPT} that were used last stay, and those in use.
 *
 * <p>Beside each version lies a file {@code NAME.lock}. Its time is that of the last use, and each
 * virtual machine that uses the version has a shared lock on it until it ends. The file stays when
 * the version is deleted, so that no process locks a file that is gone.
 */
final class UnpackedVersions {
    static final int KEPT = 2;

    /** The name prefix of a directory that is being unpacked or deleted. */
    static final String UNFINISHED = "unfinished";

    private static final String LOCK = ".lock";
    private static final Duration UNPACKING_MAX = Duration.ofHours(1);

    /** The locks that this virtual machine holds; the system releases them when it ends. */
    private static final Map<Path, FileLock> IN_USE = new ConcurrentHashMap<>();

    private final Path directory;

    UnpackedVersions(Path directory) {
        this.directory = directory;
    }

    /** From now on the version is not deleted, whether it is unpacked already or not. */
    void use(String name) throws IOException {
        Files.createDirectories(directory);
        Path file = directory.resolve(name + LOCK);
        if (!IN_USE.containsKey(file)) {
            FileChannel channel =
                    FileChannel.open(
                            file,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE);
            try {
                IN_USE.put(file, channel.lock(0, Long.MAX_VALUE, true));
            } catch (OverlappingFileLockException heldByAnotherClassLoader) {
                // Closing the channel would release that lock on some systems.
            }
        }
        Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
    }

    /** Deletes what is neither in use nor among those used last. What cannot be deleted stays. */
    void deleteOld() {
        try (Stream<Path> entries = Files.list(directory)) {
            List<Path> versions =
                    entries.filter(Files::isDirectory)
                            .sorted(Comparator.comparing(UnpackedVersions::lastUse).reversed())
                            .toList();
            int kept = 0;
            for (Path version : versions) {
                if (version.getFileName().toString().startsWith(UNFINISHED)) {
                    if (lastUse(version).isBefore(Instant.now().minus(UNPACKING_MAX))) {
                        delete(version);
                    }
                } else if (++kept > KEPT && !runs(version)) {
                    deleteUnlessLocked(version);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            // The next version tries again.
        }
    }

    private static Path lockOf(Path version) {
        return version.resolveSibling(version.getFileName() + LOCK);
    }

    private static Instant lastUse(Path version) {
        Path lock = lockOf(version);
        try {
            return Files.getLastModifiedTime(Files.exists(lock) ? lock : version).toInstant();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns whether a process runs from this version. This protects versions that take no lock.
     */
    private static boolean runs(Path version) {
        return ProcessHandle.allProcesses()
                .anyMatch(process ->
                        process.info()
                                .command()
                                .filter(command -> Path.of(command).startsWith(version))
                                .isPresent());
    }

    private static void deleteUnlessLocked(Path version) throws IOException {
        if (IN_USE.containsKey(lockOf(version))) {
            return;
        }
        try (FileChannel channel =
                        FileChannel.open(
                                lockOf(version),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            if (lock != null) {
                // Renaming comes first, so that no process sees a partly deleted version.
                delete(
                        Files.move(
                                version,
                                version.resolveSibling(UNFINISHED + version.getFileName())));
            }
        } catch (OverlappingFileLockException inUse) {
            // This JVM uses the version through another class loader.
        }
    }

    /** Deletes a directory with all that is in it. */
    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
