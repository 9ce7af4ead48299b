package dev.stator.model.validation;

import dev.stator.model.DecimalNumber;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import java.math.BigDecimal;
import java.math.BigInteger;

/** Parses, in one pass, a number that is long, has an exponent, or is malformed. */
final class NumberText {
    private final String text;
    private int at;

    /** Digits of the mantissa before the point, and after it. */
    private int integerDigits;

    private int fractionDigits;

    /** Positions among all mantissa digits of the first and last that are not zero, or -1. */
    private int firstNonZero = -1;

    private int lastNonZero = -1;
    private final StringBuilder significant =
            new StringBuilder(DecimalNumber.MAX_SIGNIFICANT_DIGITS);

    NumberText(String text) {
        this.text = text;
    }

    DecimalNumber toNumber() {
        boolean negative = readSign();
        integerDigits = readDigits(0);
        if (peek() == '.') {
            at++;
            fractionDigits = readDigits(integerDigits);
        }
        if (integerDigits + fractionDigits == 0) {
            throw notANumber();
        }
        long exponent = 0;
        if (peek() == 'e' || peek() == 'E') {
            at++;
            exponent = readExponent();
        }
        if (at != text.length()) {
            throw notANumber();
        }
        return firstNonZero < 0 ? zero(exponent) : nonZero(negative, exponent);
    }

    /** DynamoDB judges a zero by where its last digit stands: 0e126 is refused, 0.0e126 not. */
    private DecimalNumber zero(long exponent) {
        boolean isLowest = exponent < Long.MIN_VALUE + fractionDigits;
        long last = isLowest ? Long.MIN_VALUE : exponent - fractionDigits;
        // This wraps around where DynamoDB's own addition does.
        checkMagnitude(last + 1);
        return DecimalNumber.ZERO;
    }

    private DecimalNumber nonZero(boolean negative, long exponent) {
        long magnitude = magnitude(integerDigits - firstNonZero, exponent);
        int digits = lastNonZero - firstNonZero + 1;
        if (digits > DecimalNumber.MAX_SIGNIFICANT_DIGITS) {
            throw ApiException.validation(Messages.NUMBER_TOO_MANY_DIGITS);
        }
        checkMagnitude(magnitude);
        significant.setLength(digits);
        int scale = digits - (int) magnitude;
        BigDecimal value = new BigDecimal(new BigInteger(significant.toString()), scale);
        return new DecimalNumber(negative ? value.negate() : value);
    }

    /** The power of ten just above the number; it is refused at once if it is no 64-bit integer. */
    private static long magnitude(int integerDigits, long exponent) {
        try {
            return Math.addExact(integerDigits, exponent);
        } catch (ArithmeticException e) {
            throw ApiException.validation(
                    exponent > 0 ? Messages.NUMBER_OVERFLOW : Messages.NUMBER_UNDERFLOW);
        }
    }

    private static void checkMagnitude(long magnitude) {
        if (magnitude > DecimalNumber.MAX_EXPONENT + 1) {
            throw ApiException.validation(Messages.NUMBER_OVERFLOW);
        }
        if (magnitude < DecimalNumber.MIN_EXPONENT + 1) {
            throw ApiException.validation(Messages.NUMBER_UNDERFLOW);
        }
    }

    private char peek() {
        return at < text.length() ? text.charAt(at) : '\0';
    }

    private boolean readSign() {
        char sign = peek();
        if (sign == '-' || sign == '+') {
            at++;
        }
        return sign == '-';
    }

    private boolean isDigit() {
        char c = peek();
        return c >= '0' && c <= '9';
    }

    /** Reads mantissa digits, {@code before} of which were read earlier; returns how many. */
    private int readDigits(int before) {
        int start = at;
        for (; isDigit(); at++) {
            char digit = text.charAt(at);
            int position = before + at - start;
            if (digit != '0') {
                firstNonZero = firstNonZero < 0 ? position : firstNonZero;
                lastNonZero = position;
            }
            boolean keep =
                    firstNonZero >= 0
                            && significant.length() < DecimalNumber.MAX_SIGNIFICANT_DIGITS;
            if (keep) {
                significant.append(digit);
            }
        }
        return at - start;
    }

    /** An exponent is a 64-bit integer; with a larger one the text is no number. */
    private long readExponent() {
        int start = at;
        readSign();
        int digits = at;
        while (isDigit()) {
            at++;
        }
        if (at == digits) {
            throw notANumber();
        }
        try {
            return Long.parseLong(text, start, at, 10);
        } catch (NumberFormatException e) {
            throw notANumber();
        }
    }

    private ApiException notANumber() {
        return ApiException.validation(Messages.NOT_A_NUMBER + text);
    }
}
