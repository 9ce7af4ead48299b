package dev.stator.server.startup.seed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which tables and triggers of a seed were begun and which are done, a line each, kept beside the
 * data. So what was loaded once is not loaded again, though items or tables were deleted since; and
 * a table that was there before is told from one that is half loaded.
 */
final class SeedProgress {
    private static final String BEGUN = "begun ";
    private static final String DONE = "done ";

    private final @Nullable Path file;
    private final Set<String> lines;

    /**
     * @param file null to remember nothing beyond this object
     */
    SeedProgress(@Nullable Path file) throws IOException {
        this.file = file;
        List<String> known =
                file != null && Files.exists(file) ? Files.readAllLines(file) : List.of();
        lines = new HashSet<>(known);
    }

    boolean isBegun(String table) {
        return lines.contains(BEGUN + table);
    }

    boolean isDone(String table) {
        return lines.contains(DONE + table);
    }

    void begin(String table) throws IOException {
        add(BEGUN + table);
    }

    void finish(String table) throws IOException {
        add(DONE + table);
    }

    private void add(String line) throws IOException {
        if (!lines.add(line) || file == null) {
            return;
        }
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            channel.write(UTF_8.encode(line + "\n"));
            channel.force(true);
        }
    }
}
