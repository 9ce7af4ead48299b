package dev.stator.server.config;

import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The initial tables and items of a cluster.
 *
 * @param path a directory
 * @param report receives a line about each file while the seed is loaded
 */
public record SeedConfig(Path path, Consumer<String> report) {}
