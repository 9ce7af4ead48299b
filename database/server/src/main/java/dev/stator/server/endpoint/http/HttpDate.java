package dev.stator.server.endpoint.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** The Date header, formatted once a second. Owned by one event loop. */
final class HttpDate {
    /** RFC 9110, section 5.6.7; the JDK's own format of RFC 1123 has days of one digit. */
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC);

    private final InstantSource clock;
    private long second = Long.MIN_VALUE;
    private byte[] text = {};

    /**
     * @param clock that of the signatures, since SDKs correct their own by this header
     */
    HttpDate(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the current date in ASCII. The caller must not change the array. */
    byte[] now() {
        long currentSecond = clock.instant().getEpochSecond();
        if (currentSecond != second) {
            second = currentSecond;
            text = of(Instant.ofEpochSecond(second));
        }
        return text;
    }

    static byte[] of(Instant time) {
        return FORMAT.format(time).getBytes(US_ASCII);
    }
}
