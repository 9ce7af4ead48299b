package dev.stator.tools.cli;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;

/** Parses the point in time to which {@code stator admin restore} restores. */
final class RestoreTime {

    private RestoreTime() {}

    /**
     * Returns the time in seconds since 1970.
     *
     * @throws IllegalArgumentException if the text is neither such a number nor a time with an
     *     offset
     */
    static double seconds(String text) {
        if (text.matches("\\d{1,11}(\\.\\d{1,9})?")) {
            return Double.parseDouble(text);
        }
        try {
            return seconds(OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "--to must be a time with an offset, such as 2026-12-24T18:30:00Z, or seconds since 1970, not '"
                            + text
                            + "'",
                    e);
        }
    }

    static double seconds(Instant time) {
        return time.toEpochMilli() / 1_000.0;
    }
}
