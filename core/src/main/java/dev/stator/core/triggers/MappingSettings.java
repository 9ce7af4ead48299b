package dev.stator.core.triggers;

import java.util.List;
import java.util.Optional;

/**
 * What UpdateEventSourceMapping can change.
 *
 * @param recordAgeSecondsMax or {@link #UNLIMITED}
 * @param retriesMax or {@link #UNLIMITED}
 * @param filterPatterns a record passes if any matches, or if there is none
 * @param failureBucket gets the batches that are given up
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
        Optional<String> failureBucket) {
    public static final int UNLIMITED = -1;

    public MappingSettings {
        filterPatterns = List.copyOf(filterPatterns);
    }
}
