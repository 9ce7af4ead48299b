package dev.stator.api.shapes;

import java.util.List;

/**
 * A page of backups, the oldest first.
 *
 * @param more whether another page follows
 */
public record ListBackupsResponse(List<BackupResponse> backups, boolean more)
        implements ApiResponse {
    public ListBackupsResponse {
        backups = List.copyOf(backups);
    }
}
