package dev.stator.server.config;

import dev.stator.core.node.port.ScrubLimits;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the period and the rate of the scrub, as flags and the file have them. */
public final class ScrubSettings {
    private static final Pattern PERIOD = Pattern.compile("([1-9][0-9]{0,7})([smhd])");
    private static final Duration PERIOD_MAX = Duration.ofDays(365);
    private static final int RATE_MAX = 10_000;
    private static final int MIB_SHIFT = 20;

    private ScrubSettings() {}

    /** Returns the limits with what is given in place of their own values. */
    public static ScrubLimits over(
            ScrubLimits limits, Optional<Duration> period, Optional<Integer> rate) {
        return new ScrubLimits(
                period.map(Duration::toMillis).orElse(limits.periodMillis()),
                rate.map(mib -> (long) mib << MIB_SHIFT).orElse(limits.bytesPerSecond()),
                limits.rangeBytes());
    }

    public static Duration period(String text) {
        Matcher form = PERIOD.matcher(text);
        if (form.matches()) {
            long number = Long.parseLong(form.group(1));
            Duration period =
                    switch (form.group(2)) {
                        case "s" -> Duration.ofSeconds(number);
                        case "m" -> Duration.ofMinutes(number);
                        case "h" -> Duration.ofHours(number);
                        default -> Duration.ofDays(number);
                    };
            if (period.compareTo(PERIOD_MAX) <= 0) {
                return period;
            }
        }
        throw new ConfigException(
                "'" + text + "' is not a period from 1s to 365d, such as 90m, 12h or 7d");
    }

    /** Returns MiB per second. */
    public static int rate(String text) {
        if (!text.matches("[1-9][0-9]{0,4}") || Integer.parseInt(text) > RATE_MAX) {
            throw new ConfigException(
                    "'" + text + "' is not a number of MiB per second from 1 to " + RATE_MAX);
        }
        return Integer.parseInt(text);
    }
}
