package dev.stator.model;

import java.math.BigDecimal;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.LongStream;

/**
 * Computes sizes in bytes as DynamoDB counts them for its limits and for capacity (developer guide,
 * "DynamoDB item sizes and formats"). They are unrelated to how Stator stores items.
 *
 * <p>A number takes one byte, one more if it is negative, and one for each two significant digits.
 * The digits before and after the decimal point are counted separately. This rule was derived from
 * the sizes at which DynamoDB refuses items; the guide's rule is coarser.
 */
public final class ItemSize {
    /** 400 KB: an item of this size is accepted, one of a byte more is not. */
    public static final int MAX_ITEM_BYTES = 400 * 1_024;

    private static final int DOCUMENT_BYTES = 3;
    private static final long[] POWERS_OF_TEN =
            LongStream.iterate(1, power -> power * 10).limit(19).toArray();

    private ItemSize() {}

    /** Returns the size of all names and values. The item caches it. */
    public static int of(Item item) {
        return item.sizeBytes();
    }

    static int ofAttributes(Map<String, AttributeValue> attributes) {
        int size = 0;
        for (Map.Entry<String, AttributeValue> attribute : attributes.entrySet()) {
            size += Utf8.length(attribute.getKey()) + of(attribute.getValue());
        }
        return size;
    }

    public static int of(AttributeValue value) {
        return switch (value) {
            case AttributeValue.S(String text) -> Utf8.length(text);
            case AttributeValue.N(DecimalNumber number) -> of(number);
            case AttributeValue.B(Bytes bytes) -> bytes.size();
            case AttributeValue.Bool ignored -> 1;
            case AttributeValue.Null ignored -> 1;
            case AttributeValue.StringSet set -> {
                int size = 0;
                for (String member : set.members()) {
                    size += Utf8.length(member);
                }
                yield size;
            }
            case AttributeValue.NumberSet set -> {
                int size = 0;
                for (DecimalNumber member : set.members()) {
                    size += of(member);
                }
                yield size;
            }
            case AttributeValue.BinarySet set -> {
                int size = 0;
                for (Bytes member : set.members()) {
                    size += member.size();
                }
                yield size;
            }
            case AttributeValue.L(NumberList numbers) -> {
                int size = DOCUMENT_BYTES + numbers.size();
                for (int i = 0; i < numbers.size(); i++) {
                    size += ofNumber(numbers.unscaled(i), numbers.scale(i));
                }
                yield size;
            }
            case AttributeValue.L list -> {
                int size = DOCUMENT_BYTES + list.elements().size();
                for (AttributeValue element : list.elements()) {
                    size += of(element);
                }
                yield size;
            }
            case AttributeValue.M(SequencedMap<String, AttributeValue> entries) -> {
                int size = DOCUMENT_BYTES + entries.size();
                for (Map.Entry<String, AttributeValue> entry : entries.entrySet()) {
                    size += Utf8.length(entry.getKey()) + of(entry.getValue());
                }
                yield size;
            }
        };
    }

    public static int of(DecimalNumber number) {
        BigDecimal value = number.value();
        // Only integers that are kept with scale 0 have trailing zeros.
        return value.scale() == 0 && number.fitsLong()
                ? ofNumber(value.longValue(), 0)
                : ofDigits(value.precision(), value.scale(), value.signum() < 0);
    }

    private static int ofNumber(long unscaled, int scale) {
        long significant = Math.abs(unscaled);
        while (scale == 0 && significant != 0 && significant % 10 == 0) {
            significant /= 10;
        }
        // 1233 / 4096 is the decimal logarithm of two, so this is right or one too few.
        int digits = (Long.SIZE - Long.numberOfLeadingZeros(significant)) * 1233 / 4096;
        return ofDigits(
                significant < POWERS_OF_TEN[digits] ? digits : digits + 1, scale, unscaled < 0);
    }

    private static int ofDigits(int digits, int scale, boolean isNegative) {
        int fraction = Math.clamp(scale, 0, digits);
        return (isNegative ? 2 : 1) + halfUp(digits - fraction) + halfUp(fraction);
    }

    private static int halfUp(int digits) {
        return (digits + 1) / 2;
    }
}
