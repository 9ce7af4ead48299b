package dev.stator.server.recover;

import dev.stator.replication.Invariants;
import dev.stator.server.config.ConfigException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.disk.FileDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The folder that a recovery writes: {@code ACCOUNT/TABLE/} for each table. It is locked during the
 * recovery. It stores a fingerprint of the source, so that only the same recovery can resume in it.
 */
final class OutputFolder implements AutoCloseable {
    private static final String SOURCE_FILE = ".directories";
    private static final Pattern PLAIN_NAME = Pattern.compile("(?!\\.\\.?$)[\\w.-]{1,255}");

    private final Path path;
    private final FileDisk disk;

    private OutputFolder(Path path, FileDisk disk) {
        this.path = path;
        this.disk = disk;
    }

    /**
     * Opens and locks the folder.
     *
     * @param fingerprint see {@link StoppedNodes#fingerprint}
     * @throws ConfigException if the folder holds anything else
     */
    static OutputFolder open(Path path, String fingerprint) throws IOException {
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new ConfigException(path + " is no folder");
        }
        OutputFolder folder = new OutputFolder(path, FileDisk.open(path));
        try {
            folder.claim(fingerprint.getBytes(StandardCharsets.US_ASCII));
            return folder;
        } catch (IOException | RuntimeException e) {
            folder.close();
            throw e;
        }
    }

    private void claim(byte[] fingerprint) throws IOException {
        DurableFile source = new DurableFile(disk, SOURCE_FILE);
        Optional<byte[]> stored = source.read();
        List<String> harmless = List.of(DurableFile.unfinishedName(SOURCE_FILE), "lost+found");
        if (stored.isEmpty() && !harmless.containsAll(disk.list())) {
            throw new ConfigException(path + " is not empty; give a new folder");
        } else if (stored.isEmpty()) {
            source.replace(fingerprint);
        } else if (!Arrays.equals(stored.get(), fingerprint)) {
            throw new ConfigException(
                    path
                            + " is the output of other directories or another point in time, or these have changed; give a new folder");
        }
    }

    Path path() {
        return path;
    }

    Path pathOf(FoundTable table) {
        return path.resolve(plain(table.account(), table)).resolve(plain(table.name(), table));
    }

    /**
     * Returns a name that is safe as a file name. The API allows only such names, but the
     * directories are untrusted input.
     */
    private static String plain(String name, FoundTable table) {
        return PLAIN_NAME.matcher(name).matches() ? name : "@" + table.id().value();
    }

    TableFolder begin(FoundTable table, long fileBytes) throws IOException {
        Disk own =
                disk.subdirectory(plain(table.account(), table))
                        .subdirectory(plain(table.name(), table));
        return new TableFolder(pathOf(table), own, table, fileBytes);
    }

    /** Deletes the files of one table. */
    void delete(FoundTable table) throws IOException {
        Path own = pathOf(table);
        Invariants.check(
                own.resolve("../..").normalize().equals(path.normalize()),
                "only the folder of one table is deleted",
                own,
                path);
        delete(own);
    }

    /** Deletes a file or a folder with all that is in it. */
    static void delete(Path root) throws IOException {
        if (Files.exists(root)) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        disk.closeWithoutTrace();
    }
}
