package dev.stator.controlplane.autoadmin.recovery;

import dev.stator.model.error.ApiError;
import java.time.Instant;

/** The errors of point-in-time recovery. Clients match on the wording of the messages. */
final class RecoveryErrors {
    static final ApiError NO_ARCHIVE =
            new ApiError.ContinuousBackupsUnavailable(
                    "The cluster has no archive: set the key 'archive' in the configuration of its nodes");

    private RecoveryErrors() {}

    static ApiError notArchived(String tableName) {
        return new ApiError.PointInTimeRecoveryUnavailable(
                "The archive does not have table '"
                        + tableName
                        + "': enable its point-in-time recovery, or archive all tables by the setting 'archive'");
    }

    static ApiError noFullCopyYet(String tableName) {
        return new ApiError.PointInTimeRecoveryUnavailable(
                "The archive has no full copy of table '"
                        + tableName
                        + "' yet. 'stator admin archive' shows whether one is on its way");
    }

    static ApiError notFoundAt(String tableName, long atMillis) {
        return new ApiError.TableNotFound(
                "Table not found: "
                        + tableName
                        + ". The archive knows no such table at "
                        + Instant.ofEpochMilli(atMillis));
    }

    static ApiError unlistedAt(long atMillis, String cause) {
        return new ApiError.InvalidRestoreTime(
                "The archive does not have the list of tables at "
                        + Instant.ofEpochMilli(atMillis)
                        + cause);
    }

    static ApiError unreadable(String reason) {
        return new ApiError.ServiceUnavailable("The archive cannot be read: " + reason);
    }

    /**
     * Returns the error for a restore before the archive is read. Until then the table's latest
     * restorable time would equal its earliest.
     */
    static ApiError notOpen() {
        return unreadable("it is not open yet, or its object store does not answer");
    }
}
