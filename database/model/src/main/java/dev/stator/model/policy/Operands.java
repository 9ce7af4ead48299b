package dev.stator.model.policy;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the numbers, dates and addresses of conditions. Each method returns null for invalid text.
 */
final class Operands {
    /** Enough for every number of an item without an exponent. */
    private static final int LENGTH_MAX = 200;

    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Pattern IPV6_GROUP = Pattern.compile("\\p{XDigit}{1,4}");
    private static final DateTimeFormatter W3C_DATE =
            new DateTimeFormatterBuilder()
                    .appendPattern("uuuu-MM[-dd['T'HH:mm[:ss[")
                    .appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, true)
                    .appendPattern("]][XXX][XX]]]")
                    .parseDefaulting(ChronoField.DAY_OF_MONTH, 1)
                    .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
                    .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
                    .toFormatter(Locale.ROOT);

    private Operands() {}

    static @Nullable BigDecimal number(String text) {
        try {
            return text.length() > LENGTH_MAX ? null : new BigDecimal(text);
        } catch (NumberFormatException notNumber) {
            return null;
        }
    }

    /** Reads a date of ISO 8601, in UTC unless it has an offset, or seconds since the epoch. */
    static @Nullable BigDecimal epochSeconds(String text) {
        if (text.indexOf('-') < 1) {
            return number(text);
        }
        try {
            OffsetDateTime time = OffsetDateTime.parse(text, W3C_DATE);
            return BigDecimal.valueOf(time.toEpochSecond())
                    .add(BigDecimal.valueOf(time.getNano(), 9));
        } catch (DateTimeException notDate) {
            return null;
        }
    }

    /**
     * Returns the version and the leading bits of an address or a CIDR range, a character for each.
     * So a range is a prefix of its addresses.
     */
    static @Nullable String addressBits(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        int zone = address.indexOf('%');
        boolean isV6 = address.contains(":");
        String bits = isV6 ? ipv6(zone < 0 ? address : address.substring(0, zone)) : ipv4(address);
        if (bits == null || (slash >= 0 && !text.substring(slash + 1).matches("\\d{1,3}"))) {
            return null;
        }
        int length = slash < 0 ? bits.length() : Integer.parseInt(text.substring(slash + 1));
        return length > bits.length() ? null : (isV6 ? "6" : "4") + bits.substring(0, length);
    }

    private static @Nullable String ipv4(String address) {
        if (!IPV4.matcher(address).matches()) {
            return null;
        }
        StringBuilder bits = new StringBuilder();
        for (String octet : address.split("\\.", -1)) {
            int value = Integer.parseInt(octet);
            if (value > 255) {
                return null;
            }
            bits.append(Integer.toBinaryString(0x100 | value), 1, 9);
        }
        return bits.toString();
    }

    private static @Nullable String ipv6(String address) {
        int gap = address.indexOf("::");
        String head = groups(gap < 0 ? address : address.substring(0, gap));
        String tail = groups(gap < 0 ? "" : address.substring(gap + 2));
        if (head == null || tail == null) {
            return null;
        }
        int zeros = 128 - head.length() - tail.length();
        return (gap < 0 ? zeros == 0 : zeros > 0) ? head + "0".repeat(zeros) + tail : null;
    }

    private static @Nullable String groups(String text) {
        StringBuilder bits = new StringBuilder();
        for (String group : text.isEmpty() ? new String[0] : text.split(":", 9)) {
            String more =
                    IPV6_GROUP.matcher(group).matches()
                            ? Integer.toBinaryString(0x10000 | Integer.parseInt(group, 16))
                                    .substring(1)
                            : ipv4(group);
            if (more == null) {
                return null;
            }
            bits.append(more);
        }
        return bits.toString();
    }
}
