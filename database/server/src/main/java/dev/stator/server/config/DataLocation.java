package dev.stator.server.config;

import java.nio.file.Path;

/** Where data is kept. */
public sealed interface DataLocation {
    /** Data is kept in memory only, and is lost when the process ends. */
    record InMemory() implements DataLocation {}

    record Directory(Path path) implements DataLocation {}
}
