package dev.stator.protocol.streams;

/**
 * Names a stream within an account; streams are listed in the order of their tables' names, and
 * those of one name from the newest to the oldest.
 */
public record StreamName(String tableName, String label) {}
