package dev.stator.server.startup.directory;

import dev.stator.storageengine.changelog.ChangeLogOptions;
import dev.stator.storageengine.disk.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Computes how much disk space a node's change log may take. */
final class ChangeLogBudget {
    /** The change log gets a tenth of the space, because three nodes may share one disk. */
    private static final int SPACE_DIVISOR = 10;

    private ChangeLogBudget() {}

    /**
     * Returns a tenth of the free space. The change log's own files count as free, so that the
     * budget does not shrink with each start. The minimum is 1 GiB, or a tenth of a small disk.
     *
     * @param usedBytes the present size of the change log
     */
    static long bytes(DiskSpace space, long usedBytes) {
        long least =
                Math.min(ChangeLogOptions.BUDGET_BYTES_MIN, space.totalBytes() / SPACE_DIVISOR);
        return Math.max(least, (space.freeBytes() + usedBytes) / SPACE_DIVISOR);
    }

    /** Returns the total size of the files in a directory, or zero if the directory is missing. */
    static long usedBytes(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return 0;
        }
        List<Path> files;
        try (Stream<Path> entries = Files.list(directory)) {
            files = entries.toList();
        }
        long bytes = 0;
        for (Path file : files) {
            bytes += Files.size(file);
        }
        return bytes;
    }
}
