package dev.stator.api.shapes;

import dev.stator.protocol.archive.Backup;

/**
 * Describes a backup.
 *
 * @param table the table as recorded in the backup
 */
public record BackupResponse(Backup backup, String arn, Status status, TableDescription table)
        implements ApiResponse {
    /** The states, with the names of the API. */
    public enum Status {
        CREATING,
        AVAILABLE,
        DELETED
    }
}
