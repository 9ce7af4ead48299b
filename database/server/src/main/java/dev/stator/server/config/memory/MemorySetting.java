package dev.stator.server.config.memory;

import dev.stator.server.config.EnvironmentVariable;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads {@code STATOR_MEMORY}. It is an environment variable and not a flag, because the heap is
 * sized by it before the virtual machine starts: {@code bin/programs} reads the same forms.
 */
final class MemorySetting {

    private static final long BYTES_MIN = 384L << 20;
    private static final int PERCENT_MAX = 100;
    private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,6})(%|[mg](?:i|b|ib)?)");

    private MemorySetting() {}

    /**
     * Converts a value to bytes.
     *
     * @param machineBytes the memory of the machine or container
     * @throws IllegalArgumentException with a message for the operator
     */
    static long bytes(String value, long machineBytes) {
        Matcher form = FORM.matcher(value.toLowerCase(Locale.ROOT));
        if (!form.matches()) {
            throw refused(value, "is no size like 512m or 4g, and no percentage like 75%");
        }
        long number = Long.parseLong(form.group(1));
        if (form.group(2).equals("%")) {
            if (number > PERCENT_MAX) {
                throw refused(value, "is more than all of the memory");
            }
            return machineBytes / PERCENT_MAX * number;
        }
        long bytes = number << (form.group(2).startsWith("g") ? 30 : 20);
        if (bytes < BYTES_MIN) {
            throw refused(value, "is below the least budget, " + (BYTES_MIN >> 20) + "m");
        }
        if (bytes > machineBytes) {
            throw refused(
                    value,
                    "is more than the "
                            + (machineBytes >> 20)
                            + " MiB of the machine or container");
        }
        return bytes;
    }

    private static IllegalArgumentException refused(String value, String reason) {
        return new IllegalArgumentException(
                EnvironmentVariable.STATOR_MEMORY + "=" + value + " " + reason);
    }
}
