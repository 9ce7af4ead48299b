package dev.stator.model.validation;

import dev.stator.model.DecimalNumber;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import java.math.BigDecimal;

/**
 * Reads and computes numbers as DynamoDB does: by its grammar, exactly, and refusing whatever does
 * not fit 38 significant digits or the supported magnitudes. Nothing is ever rounded.
 *
 * <p>All work is linear in the length of the text, whatever its exponent says.
 */
public final class Numbers {
    /**
     * A number of at most this many characters and without an exponent has a supported magnitude.
     */
    private static final int FAST_PATH_CHARS = 32;

    /** Below this, a long can take one more digit. */
    private static final long FAST_PATH_VALUE = 100_000_000_000_000_000L;

    private Numbers() {}

    /**
     * Parses {@code sign? (digits [. digits?] | . digits) ((e|E) sign? digits)?}.
     *
     * @throws ApiException (validation) if the text is not a number or not one that can be stored
     */
    public static DecimalNumber parse(String text) {
        int length = text.length();
        if (length == 0) {
            throw ApiException.validation(Messages.NOT_A_NUMBER);
        }
        if (length > FAST_PATH_CHARS) {
            return new NumberText(text).toNumber();
        }
        boolean negative = text.charAt(0) == '-';
        int first = negative ? 1 : 0;
        long value = 0;
        int point = -1;
        for (int i = first; i < length; i++) {
            char next = text.charAt(i);
            if (next >= '0' && next <= '9' && value < FAST_PATH_VALUE) {
                value = value * 10 + (next - '0');
            } else if (next == '.' && point < 0 && i > first) {
                point = i;
            } else {
                return new NumberText(text).toNumber();
            }
        }
        if (first == length) {
            return new NumberText(text).toNumber();
        }
        long signed = negative ? -value : value;
        return point < 0
                ? DecimalNumber.of(signed)
                : new DecimalNumber(BigDecimal.valueOf(signed, length - 1 - point));
    }

    /**
     * The exact sum.
     *
     * @throws ApiException (validation) if it is not a number of the API
     */
    public static DecimalNumber add(DecimalNumber left, DecimalNumber right) {
        return checked(left.value().add(right.value()));
    }

    /**
     * The exact difference.
     *
     * @throws ApiException (validation) if it is not a number of the API
     */
    public static DecimalNumber subtract(DecimalNumber left, DecimalNumber right) {
        return checked(left.value().subtract(right.value()));
    }

    private static DecimalNumber checked(BigDecimal result) {
        if (!DecimalNumber.isInRange(result)) {
            throw ApiException.validation(
                    isTooSmall(result) ? Messages.NUMBER_UNDERFLOW : Messages.NUMBER_OVERFLOW);
        }
        return new DecimalNumber(result);
    }

    /** Too many digits are reported as overflow, as DynamoDB does for 1E50 + 1. */
    private static boolean isTooSmall(BigDecimal result) {
        return result.precision() - result.scale() - 1 < DecimalNumber.MIN_EXPONENT;
    }
}
