package dev.stator.server.config;

import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The tables and items that a cluster begins with.
 *
 * @param path a directory
 * @param report told what becomes of each file, a line at a time, while the seed is loaded
 */
public record SeedConfig(Path path, Consumer<String> report) {}
