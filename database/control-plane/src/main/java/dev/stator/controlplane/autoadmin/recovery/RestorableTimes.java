package dev.stator.controlplane.autoadmin.recovery;

import dev.stator.model.error.ApiError;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import java.time.Instant;
import java.util.Optional;

/**
 * The points in time to which a table can be restored, in the milliseconds of the API. A
 * millisecond stands for its last microsecond.
 *
 * @param latestMillis the latest point in time that the archive has. It is never below the earliest
 *     one
 * @param window empty while the archive has no point in time of the table
 */
record RestorableTimes(long earliestMillis, long latestMillis, Optional<Window> window) {
    private static final long MICROS_PER_MILLI = 1_000;

    /**
     * @param floorMillis the earliest point in time that the table's settings allow
     */
    static RestorableTimes of(Optional<Window> window, long floorMillis) {
        long earliest =
                Math.max(
                        floorMillis,
                        window.map(known -> millisOf(known.earliestMicros())).orElse(floorMillis));
        return new RestorableTimes(
                earliest,
                Math.max(earliest, window.map(RestorableTimes::latestOf).orElse(earliest)),
                window);
    }

    /** Returns the latest whole millisecond that the window has. */
    static long latestOf(Window window) {
        long latest = lastBelow(window.latestMicros() + 1);
        for (Gap gap : window.gaps().reversed()) {
            if (gap.contains(microsOf(latest))) {
                latest = lastBelow(gap.fromMicros());
            }
        }
        return latest;
    }

    private static long lastBelow(long micros) {
        return millisOf(micros) - 1;
    }

    private static long millisOf(long micros) {
        return Math.floorDiv(micros, MICROS_PER_MILLI);
    }

    static long microsOf(long millis) {
        return millis * MICROS_PER_MILLI + MICROS_PER_MILLI - 1;
    }

    /** Returns whether the archive has reached this point in time. */
    static boolean hasReached(Optional<Window> window, long millis) {
        return window.filter(known -> known.latestMicros() >= microsOf(millis)).isPresent();
    }

    /**
     * Returns the current time, or the latest restorable one if the current time lies in a gap. A
     * job can wait for the archive to reach it.
     */
    long nowOrLatest(long nowMillis) {
        return gapAt(nowMillis).isPresent() ? latestMillis : Math.max(latestMillis, nowMillis);
    }

    /**
     * Returns why the point in time cannot be restored.
     *
     * @param untilMillis the latest point in time that is accepted
     */
    Optional<ApiError> refusal(long atMillis, long untilMillis) {
        String asked = "RestoreDateTime '" + Instant.ofEpochMilli(atMillis) + "'";
        if (atMillis < earliestMillis || atMillis > untilMillis) {
            return Optional.of(
                    new ApiError.InvalidRestoreTime(
                            "%s must be within EarliestRestorableDateTime '%s' and LatestRestorableDateTime '%s'"
                                    .formatted(
                                            asked,
                                            Instant.ofEpochMilli(earliestMillis),
                                            Instant.ofEpochMilli(untilMillis))));
        }
        return gapAt(atMillis)
                .map(gap ->
                        new ApiError.InvalidRestoreTime(
                                "%s is in a gap of the archive, from '%s' %s"
                                        .formatted(
                                                asked,
                                                instant(gap.fromMicros()),
                                                gap.toMicros() == Gap.OPEN
                                                        ? "until a new full copy is taken"
                                                        : "to '" + instant(gap.toMicros()) + "'")));
    }

    private Optional<Gap> gapAt(long millis) {
        return window.stream()
                .flatMap(known -> known.gaps().stream())
                .filter(gap -> gap.contains(microsOf(millis)))
                .findFirst();
    }

    private static Instant instant(long micros) {
        return Instant.ofEpochMilli(millisOf(micros));
    }
}
