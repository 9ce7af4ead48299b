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
 * Records which tables and triggers of a seed are begun and which are done, one line each, in a
 * file beside the data. So nothing is loaded twice, even if items or tables were deleted since. It
 * also distinguishes a half-loaded table from one that existed before the seed.
 */
final class SeedProgress {
    private static final String BEGUN = "begun ";
    private static final String DONE = "done ";

    private final @Nullable Path file;
    private final Set<String> lines;

    /**
     * Reads the recorded progress.
     *
     * @param file null to keep the progress in memory only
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
