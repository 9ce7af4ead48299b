package dev.stator.server.accounts;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;

/** Pauses between the attempts of a step, ever longer, and fails the call if it takes too long. */
final class Wait {
    /** This is below the time after which the HTTP server answers with an error of its own. */
    static final long SECONDS_MAX = 20;

    private static final long PAUSE_MICROS_MIN = 200;
    private static final long PAUSE_MICROS_MAX = 50_000;

    private final long beganNanos = System.nanoTime();

    /**
     * @param awaited what the error names
     */
    void pause(String awaited) throws InterruptedException {
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beganNanos);
        if (micros > TimeUnit.SECONDS.toMicros(SECONDS_MAX)) {
            throw new ApiException(
                    new ApiError.ServiceUnavailable(
                            "The call has waited %d seconds for %s, and is only partly done. Try again."
                                    .formatted(SECONDS_MAX, awaited)));
        }
        Thread.sleep(
                Duration.of(
                        Math.clamp(micros / 4, PAUSE_MICROS_MIN, PAUSE_MICROS_MAX),
                        ChronoUnit.MICROS));
    }
}
