package dev.stator.model.key;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.codec.BinaryWriter;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/**
 * The hash of keys: the first eight bytes of MD5 over the word "Outliers" and the values.
 *
 * <p>It is that of DynamoDB, and clients see it: a Scan goes through the partition keys in the
 * order of their hashes, a segment of a parallel Scan is a range of hashes, and entries of an index
 * with equal keys are in the order of the hashes of their items. Not documented; found by others in
 * the order of what DynamoDB answers.
 *
 * <pre>
 * string, binary  the bytes
 * number          zero := 0x80
 *                 positive := exponent pair*         exponent of 100, plus 192; pairs of digits plus 1
 *                 negative := ~exponent pair* 0x66   101 less the pairs; no 0x66 after 20 of them
 * </pre>
 */
public final class KeyHash {
    private static final int ZERO = 0x80;
    private static final int EXPONENT_BIAS = 0xC0;
    private static final int NEGATIVE_END = 0x66;
    private static final int PAIRS_MAX = 20;

    /**
     * A digest that has consumed the common prefix. It is cloned for each key, and never updated
     * itself.
     */
    private static final MessageDigest SALTED = salted();

    private KeyHash() {}

    private static MessageDigest salted() {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            digest.update("Outliers".getBytes(StandardCharsets.US_ASCII));
            return digest;
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has MD5", impossible);
        }
    }

    /** The hash of key attributes, as unsigned bytes in order. */
    public static Bytes of(List<AttributeValue> values) {
        MessageDigest digest = copy();
        for (AttributeValue value : values) {
            digest.update(bytes(value));
        }
        return Bytes.copyOf(digest.digest(), 0, PlacementKey.HASH_BYTES);
    }

    private static MessageDigest copy() {
        try {
            return (MessageDigest) SALTED.clone();
        } catch (CloneNotSupportedException impossible) {
            throw new IllegalStateException("MD5 of the Java platform can be copied", impossible);
        }
    }

    private static byte[] bytes(AttributeValue value) {
        return switch (value) {
            case AttributeValue.S(String text) -> text.getBytes(StandardCharsets.UTF_8);
            case AttributeValue.B(Bytes bytes) -> bytes.unsafeArray();
            case AttributeValue.N(DecimalNumber number) -> bytes(number);
            default -> throw new IllegalArgumentException(value.typeName() + " is no key");
        };
    }

    private static byte[] bytes(DecimalNumber number) {
        BinaryWriter writer = new BinaryWriter(PAIRS_MAX + 2);
        if (number.signum() == 0) {
            writer.writeByte(ZERO);
            return writer.toByteArray();
        }
        boolean negative = number.signum() < 0;
        int integerDigits = number.exponent() + 1;
        boolean odd = Math.floorMod(integerDigits, 2) == 1;
        int exponent = EXPONENT_BIAS + Math.ceilDiv(integerDigits, 2);
        writer.writeByte(negative ? ~exponent : exponent);
        String digits = (odd ? "0" : "") + OrderedNumber.significantDigits(number.value());
        for (int i = 0; i < digits.length(); i += 2) {
            int pair = OrderedNumber.pair(digits, i);
            writer.writeByte(negative ? 101 - pair : pair + 1);
        }
        if (negative && digits.length() <= 2 * (PAIRS_MAX - 1)) {
            writer.writeByte(NEGATIVE_END);
        }
        return writer.toByteArray();
    }
}
