package dev.stator.server.startup.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Summarizes the content of a directory for comparisons. */
public final class DirectoryContent {
    private DirectoryContent() {}

    /** Returns a digest of every file by its path. The map is empty if the directory is missing. */
    public static Map<Path, String> of(Path directory) throws IOException {
        Map<Path, String> content = new TreeMap<>();
        if (Files.exists(directory)) {
            try (Stream<Path> all = Files.walk(directory)) {
                for (Path path : all.toList()) {
                    content.put(
                            path,
                            Files.isDirectory(path)
                                    ? "directory"
                                    : "hash " + Arrays.hashCode(Files.readAllBytes(path)));
                }
            }
        }
        return content;
    }
}
