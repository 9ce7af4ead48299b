package dev.stator.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.file.PathUtils;

/** Prepares the directories of the cache in {@code target}. */
final class Directories {
    private Directories() {}

    /** Leaves an empty directory. PathUtils.cleanDirectory would keep its subdirectories. */
    static void recreate(Path directory) throws IOException {
        PathUtils.deleteDirectory(Files.createDirectories(directory));
        Files.createDirectory(directory);
    }
}
