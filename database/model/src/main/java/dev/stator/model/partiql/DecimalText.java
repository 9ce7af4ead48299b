package dev.stator.model.partiql;

/**
 * Checks that a number in a statement has an exponent and a scale that fit in 32 bits. Otherwise it
 * is not a valid token. The API's rules for numbers are checked later.
 */
final class DecimalText {
    /** An exponent with more digits, leading zeros aside, does not fit in 32 bits. */
    private static final int EXPONENT_DIGITS_MAX = 10;

    private DecimalText() {}

    /** Whether exponent and scale fit; texts that are no numbers at all may pass. */
    static boolean isConvertible(String text) {
        int end = mantissaEnd(text);
        if (end == text.length()) {
            return true;
        }
        long exponent = exponent(text, end);
        return exponent == (int) exponent && isInt(fractionDigits(text, end) - exponent);
    }

    private static boolean isInt(long value) {
        return value == (int) value;
    }

    /** Where the E stands; the length of the text if there is none. */
    private static int mantissaEnd(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == 'e' || text.charAt(i) == 'E') {
                return i;
            }
        }
        return text.length();
    }

    private static long exponent(String text, int mantissaEnd) {
        int at = mantissaEnd + 1;
        boolean negative = at < text.length() && text.charAt(at) == '-';
        if (negative || (at < text.length() && text.charAt(at) == '+')) {
            at++;
        }
        while (at < text.length() && text.charAt(at) == '0') {
            at++;
        }
        if (text.length() - at > EXPONENT_DIGITS_MAX) {
            return negative ? Long.MIN_VALUE / 2 : Long.MAX_VALUE / 2;
        }
        long exponent = 0;
        for (; at < text.length(); at++) {
            exponent = exponent * 10 + Math.clamp(text.charAt(at) - '0', 0, 9);
        }
        return negative ? -exponent : exponent;
    }

    private static int fractionDigits(String text, int mantissaEnd) {
        int point = text.indexOf('.');
        return point < 0 || point > mantissaEnd ? 0 : mantissaEnd - point - 1;
    }
}
