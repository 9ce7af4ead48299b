package dev.stator.router.consumertable;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What UpdateEventSourceMapping can change.
 *
 * @param recordAgeSecondsMax or {@link #UNLIMITED}
 * @param retriesMax or {@link #UNLIMITED}
 * @param filterPatterns a record passes if any matches, or if there is none
 * @param failureDestination gets the batches that are given up
 * @param asksForMetrics is only echoed to clients, since every mapping has metrics
 */
public record MappingSettings(
        String functionName,
        boolean isEnabled,
        int batchSize,
        int batchingWindowSeconds,
        int parallelizationFactor,
        int recordAgeSecondsMax,
        int retriesMax,
        boolean bisects,
        boolean reportsItemFailures,
        List<String> filterPatterns,
        Optional<FailureDestination> failureDestination,
        boolean asksForMetrics) {
    public static final int UNLIMITED = -1;

    /**
     * A batch closes this long before its records reach their maximum age, which leaves time to
     * invoke the function.
     */
    private static final int AGE_MARGIN_SECONDS = 5;

    public MappingSettings {
        filterPatterns = List.copyOf(filterPatterns);
    }

    /**
     * Returns how much longer a batching window stays open; negative once it has closed. It closes
     * early rather than let a record become too old.
     *
     * @param openNanos since the window has opened
     * @param ageMillis of the batch's oldest record
     */
    public long windowLeftNanos(long openNanos, long ageMillis) {
        long leftNanos = TimeUnit.SECONDS.toNanos(batchingWindowSeconds) - openNanos;
        if (recordAgeSecondsMax == UNLIMITED) {
            return leftNanos;
        }
        long dueSeconds =
                Math.max(recordAgeSecondsMax - AGE_MARGIN_SECONDS, recordAgeSecondsMax / 2);
        long untilDueNanos =
                TimeUnit.MILLISECONDS.toNanos(TimeUnit.SECONDS.toMillis(dueSeconds) - ageMillis);
        return Math.min(leftNanos, Math.max(untilDueNanos, -openNanos));
    }
}
