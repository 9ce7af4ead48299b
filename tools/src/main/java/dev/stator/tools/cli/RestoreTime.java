package dev.stator.tools.cli;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.OffsetDateTime;

/** Parses the moment that {@code stator admin restore} restores. */
final class RestoreTime {
    private static final int MILLIS_DIGITS = 3;

    private RestoreTime() {}

    /**
     * Returns the moment in seconds since 1970, as a JSON number.
     *
     * @throws IllegalArgumentException if the text is neither such a number nor a time with an
     *     offset
     */
    static String seconds(String text) {
        if (text.matches("\\d{1,11}(\\.\\d{1,9})?")) {
            return new BigDecimal(text).toPlainString();
        }
        try {
            return BigDecimal.valueOf(
                            OffsetDateTime.parse(text).toInstant().toEpochMilli(), MILLIS_DIGITS)
                    .toPlainString();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "--to must be a time with an offset, such as 2026-12-24T18:30:00Z, or seconds since 1970, not '"
                            + text
                            + "'",
                    e);
        }
    }
}
