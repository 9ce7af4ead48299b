package dev.stator.server.node;

import dev.stator.storage.changelog.ChangeLogOptions;
import dev.stator.storage.disk.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** How much of its disk a node's change log may take. */
final class ChangesBudget {
    /** Of the disk; three nodes may share one. */
    private static final int PART = 10;

    private ChangesBudget() {}

    /**
     * A tenth of what is free but for the change log itself, so that it does not shrink from start
     * to start. No less than 1 GiB, or a tenth of a small disk.
     *
     * @param takenBytes by the change log
     */
    static long bytes(DiskSpace space, long takenBytes) {
        long least = Math.min(ChangeLogOptions.BUDGET_BYTES_MIN, space.totalBytes() / PART);
        return Math.max(least, (space.freeBytes() + takenBytes) / PART);
    }

    /** Of the files in a directory, which may be missing. */
    static long takenBytes(Path directory) throws IOException {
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
