package dev.stator.server.endpoint.json;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Scans text, eight bytes at a time, for the characters that a JSON string must escape: quotation
 * marks, backslashes and control characters (RFC 8259, section 7).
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
     * Returns the index of the quotation mark that ends the string starting at {@code from}.
     * Returns -1 if the string has an escape, a control character or no end.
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
     * Returns whether a JSON text is ASCII without a backslash. Then no string in it can have an
     * unpaired surrogate. This is far cheaper than checking each string.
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
     * Tests eight bytes at once.
     *
     * <p>Subtracting n from a byte below n sets its high bit. Bytes whose high bit was already set
     * belong to non-ASCII characters, and are masked out. Equality is tested as an xor that is
     * below 1. A borrow comes only from a byte that matches itself, so it cannot falsify the
     * result.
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
