package dev.stator.api.shapes;

import java.util.Optional;

/**
 * The restore that is filling a table.
 *
 * @param restoreMillis the restored point in time, in milliseconds since 1970
 */
public record RestoreSummary(
        Optional<String> sourceBackupArn, String sourceTableArn, long restoreMillis) {}
