package dev.stator.consumers.globaltables;

import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.model.error.ApiError;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the failures of one activity since its last success, and computes its exponential backoff.
 */
final class RetryBackoff {
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** Shorter failures are not reported, since elections, splits and transactions cause them. */
    private static final long REPORTED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int CAUSE_CHARS_MAX = 400;

    private final ConsumerPort port;
    private long pauseNanos;
    private long sinceNanos;
    private String cause = "";

    RetryBackoff(ConsumerPort port) {
        this.port = port;
    }

    static String describe(ApiError error) {
        return truncate(error.getClass().getSimpleName() + ": " + error.message(), CAUSE_CHARS_MAX);
    }

    static String truncate(String text, int charsMax) {
        return text.codePointCount(0, text.length()) <= charsMax
                ? text
                : text.substring(0, text.offsetByCodePoints(0, charsMax)) + "...";
    }

    /** Returns the pause before the next attempt. */
    long failed(ApiError error) {
        if (pauseNanos == 0) {
            sinceNanos = port.nowNanos();
        }
        cause = describe(error);
        pauseNanos = Math.clamp(pauseNanos * 2, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        return pauseNanos;
    }

    void succeeded() {
        pauseNanos = 0;
    }

    boolean isFailing() {
        return pauseNanos > 0;
    }

    Optional<String> lastingCause() {
        return isFailing() && port.nowNanos() - sinceNanos >= REPORTED_NANOS
                ? Optional.of(cause)
                : Optional.empty();
    }
}
