package dev.stator.server.endpoint.json;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Tells, many bytes at a time, whether text can stand in a JSON string as it is: whether it has no
 * quotation mark, no backslash and no control character (RFC 8259, section 7); and whether a JSON
 * text may have any escapes, and where a string without any ends.
 */
final class JsonEscapes {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final long QUOTATION_MARKS = '"' * ONES;
    private static final long BACKSLASHES = '\\' * ONES;
    private static final int FIRST_PRINTABLE = 0x20;

    private JsonEscapes() {}

    static boolean areNeeded(byte[] utf8, int from, int length) {
        int to = from + length;
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            if (areNeeded((long) LONG.get(utf8, at))) {
                return true;
            }
        }
        for (; at < to; at++) {
            if (areNeeded(utf8[at])) {
                return true;
            }
        }
        return false;
    }

    /**
     * Where the string ends whose first character is at {@code from}: the index of its quotation
     * mark; -1 if it has an escape, a control character or no end.
     */
    static int endOfString(byte[] text, int from, int to) {
        int at = from;
        while (at <= to - Long.BYTES && !areNeeded((long) LONG.get(text, at))) {
            at += Long.BYTES;
        }
        while (at < to && !areNeeded(text[at])) {
            at++;
        }
        return at < to && text[at] == '"' ? at : -1;
    }

    /**
     * Whether a whole JSON text has ASCII only and no backslash, so that no string in it can have
     * half a surrogate pair: far cheaper than to look at each string.
     */
    static boolean isPlain(byte[] text, int from, int length) {
        int to = from + length;
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long eight = (long) LONG.get(text, at);
            if (((eight | (eight ^ BACKSLASHES) - ONES) & HIGH_BITS) != 0) {
                return false;
            }
        }
        for (; at < to; at++) {
            if (text[at] < 0 || text[at] == '\\') {
                return false;
            }
        }
        return true;
    }

    private static boolean areNeeded(byte b) {
        return b == '"' || b == '\\' || (b >= 0 && b < FIRST_PRINTABLE);
    }

    /**
     * Looks at eight bytes together. A byte below n, taken less n, borrows into its high bit; one
     * that had the high bit before, part of a character beyond ASCII, is left out. A byte that is
     * equal to another is below one when the two are xored. A borrow can only come from a byte that
     * is found itself.
     */
    private static boolean areNeeded(long eight) {
        long control = (eight - FIRST_PRINTABLE * ONES) & ~eight;
        long quotation = eight ^ QUOTATION_MARKS;
        quotation = (quotation - ONES) & ~quotation;
        long backslash = eight ^ BACKSLASHES;
        backslash = (backslash - ONES) & ~backslash;
        return ((control | quotation | backslash) & HIGH_BITS) != 0;
    }
}
