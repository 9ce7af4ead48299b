package dev.stator.core.wire;

/**
 * What the process of a node reports about itself.
 *
 * @param http where it listens for clients, as HOST:PORT
 * @param featureLevel the level that is in force
 * @param nodes how many nodes share the process
 */
public record ProcessReport(
        String http,
        String version,
        long uptimeSeconds,
        int featureLevel,
        int processors,
        long memoryBudgetBytes,
        int nodes) {}
