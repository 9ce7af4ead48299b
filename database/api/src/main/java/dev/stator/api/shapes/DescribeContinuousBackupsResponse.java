package dev.stator.api.shapes;

import java.util.Optional;

/**
 * The continuous backups of a table. The API always shows them as enabled; only point-in-time
 * recovery can be switched off.
 *
 * @param pointInTimeRecovery absent if it is disabled
 */
public record DescribeContinuousBackupsResponse(Optional<PointInTimeRecovery> pointInTimeRecovery)
        implements ApiResponse {
    /** An enabled point-in-time recovery; the restorable times are in milliseconds since 1970. */
    public record PointInTimeRecovery(
            int recoveryPeriodInDays, long earliestRestorableMillis, long latestRestorableMillis) {
        /** An unknown latest time lies below the earliest, and clients are not shown it. */
        public boolean knowsLatest() {
            return latestRestorableMillis >= earliestRestorableMillis;
        }
    }
}
