package dev.stator.testing;

import java.io.File;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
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

    /** A version's name has a digest. Nothing else is deleted: the directory may be shared. */
    private static final Pattern VERSION = Pattern.compile("\\d.*-\\p{XDigit}{16}(-.*)?");

    private static final Pattern UNFINISHED_NAME =
            Pattern.compile(UNFINISHED + "(\\d+|" + VERSION + ")");

    private static final Duration UNPACKING_MAX = Duration.ofHours(1);

    /** The files that this virtual machine has locked, until it ends. */
    private static final Map<Path, FileChannel> IN_USE = new ConcurrentHashMap<>();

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
                channel.lock(0, Long.MAX_VALUE, true);
            } catch (OverlappingFileLockException heldByAnotherClassLoader) {
                // Closing the channel would release that lock on some systems.
            }
            IN_USE.put(file, channel);
        }
        Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
    }

    /** Work on the directory's files. */
    interface Change {
        void run() throws IOException;
    }

    /** Runs a change while no other process runs one. */
    void exclusively(Change change) throws IOException {
        try (FileChannel channel =
                FileChannel.open(
                        directory.resolve(UNFINISHED + LOCK),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            try {
                channel.lock();
            } catch (OverlappingFileLockException heldByAnotherClassLoader) {
                // Changes side by side are safe, and only cost time and space.
            }
            change.run();
        }
    }

    /** Deletes what processes left that were killed while they unpacked or deleted a version. */
    void deleteAbandoned() throws IOException {
        for (Path unfinished : named(UNFINISHED_NAME)) {
            if (lastUse(unfinished).isBefore(Instant.now().minus(UNPACKING_MAX))) {
                deleteIfPossible(unfinished);
            }
        }
    }

    /** Deletes what is neither in use nor among those used last. What cannot be deleted stays. */
    void deleteOld() throws IOException {
        Map<Path, Instant> lastUses = new HashMap<>();
        named(VERSION).forEach(version -> lastUses.put(version, lastUse(version)));
        lastUses.entrySet().stream()
                .sorted(Map.Entry.<Path, Instant>comparingByValue().reversed())
                .skip(KEPT)
                .map(Map.Entry::getKey)
                .filter(version -> !runs(version))
                .forEach(UnpackedVersions::deleteUnlessLocked);
    }

    private List<Path> named(Pattern name) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> name.matcher(entry.getFileName().toString()).matches())
                    .filter(Files::isDirectory)
                    .toList();
        }
    }

    private static Path lockOf(Path version) {
        return version.resolveSibling(version.getFileName() + LOCK);
    }

    private static Instant lastUse(Path version) {
        Path lock = lockOf(version);
        try {
            return Files.getLastModifiedTime(Files.exists(lock) ? lock : version).toInstant();
        } catch (IOException deletedMeanwhile) {
            return Instant.EPOCH;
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
                                .filter(command -> command.startsWith(version + File.separator))
                                .isPresent());
    }

    private static void deleteUnlessLocked(Path version) {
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
                deleteIfPossible(
                        Files.move(
                                version,
                                version.resolveSibling(UNFINISHED + version.getFileName())));
            }
        } catch (IOException | OverlappingFileLockException inUse) {
            // The next version tries again.
        }
    }

    /** Deletes a directory with all that is in it, if it exists. */
    static void deleteIfPossible(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException | UncheckedIOException e) {
            // What stays is abandoned, and a later start tries again.
        }
    }
}
