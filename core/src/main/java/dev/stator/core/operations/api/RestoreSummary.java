package dev.stator.core.operations.api;

/**
 * The restore that is filling a table.
 *
 * @param restoreMillis the restored moment, in milliseconds since 1970
 */
public record RestoreSummary(String sourceTableArn, long restoreMillis) {}
