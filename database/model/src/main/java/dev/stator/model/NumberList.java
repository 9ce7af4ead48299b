package dev.stator.model;

import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a long list of numbers, such as a vector, in nine bytes each. As objects they
 * take 76, and a batch has 100,000 of them. It equals any other list of the same values. Immutable.
 */
public final class NumberList extends AbstractList<AttributeValue> implements RandomAccess {
    /** A shorter list is not worth converting. */
    public static final int SIZE_MIN = 32;

    private static final long UNSCALED_BOUND = 1_000_000_000_000_000_000L;

    private final long[] unscaled;
    private final byte[] scales;

    private NumberList(long[] unscaled, byte[] scales) {
        this.unscaled = unscaled;
        this.scales = scales;
    }

    /**
     * Collects numbers of up to 18 digits, of which none lies more than 127 places behind the
     * point.
     */
    public static final class Builder {
        private long[] unscaled;
        private byte[] scales;
        private int size;

        public Builder(int capacity) {
            unscaled = new long[capacity];
            scales = new byte[capacity];
        }

        /** Returns false, and adds nothing, if the value is no such number. */
        public boolean tryAdd(AttributeValue value) {
            return value instanceof AttributeValue.N(DecimalNumber number)
                    && number.fitsLong()
                    && tryAdd(number.unscaledLong(), number.value().scale());
        }

        /** Also returns false unless this is the one form that a {@link DecimalNumber} has. */
        public boolean tryAdd(long digits, int scale) {
            if (digits <= -UNSCALED_BOUND
                    || digits >= UNSCALED_BOUND
                    || scale < 0
                    || scale > Byte.MAX_VALUE
                    || (scale > 0 && digits % 10 == 0)) {
                return false;
            }
            if (size == scales.length) {
                resize(2 * size + 1);
            }
            unscaled[size] = digits;
            scales[size++] = (byte) scale;
            return true;
        }

        private void resize(int capacity) {
            unscaled = Arrays.copyOf(unscaled, capacity);
            scales = Arrays.copyOf(scales, capacity);
        }

        public NumberList build() {
            if (size < scales.length) {
                resize(size);
            }
            return new NumberList(unscaled, scales);
        }
    }

    /** Returns the digits of an element, without the decimal point. */
    public long unscaled(int index) {
        return unscaled[index];
    }

    /** Returns how many places of an element lie behind the point. */
    public int scale(int index) {
        return scales[index];
    }

    @Override
    public AttributeValue get(int index) {
        return new AttributeValue.N(
                new DecimalNumber(BigDecimal.valueOf(unscaled[index], scales[index])));
    }

    @Override
    public int size() {
        return scales.length;
    }

    @Override
    public boolean contains(@Nullable Object value) {
        if (value instanceof AttributeValue.N(DecimalNumber number) && number.fitsLong()) {
            long digits = number.unscaledLong();
            for (int i = 0; i < scales.length; i++) {
                if (unscaled[i] == digits && scales[i] == number.value().scale()) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NumberList that
                ? Arrays.equals(unscaled, that.unscaled) && Arrays.equals(scales, that.scales)
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return List.copyOf(this).hashCode();
    }
}
