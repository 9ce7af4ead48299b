package dev.stator.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** The first 32 bits of a partition key's hash, as docs/use/routing.md defines them. */
final class KeyHash {
    private static final byte[] PREFIX = "Outliers".getBytes(UTF_8);

    /** Reading a longer text as a number takes quadratic time. */
    private static final int NUMBER_LENGTH_MAX = 256;

    private static final int PAIRS_MAX = 20;

    private KeyHash() {}

    /** Returns empty for a value that is no key. The server refuses it, wherever it is sent. */
    static OptionalLong of(@Nullable AttributeValue key) {
        try {
            byte[] bytes = key == null ? null : bytesOf(key);
            if (bytes == null) {
                return OptionalLong.empty();
            }
            MessageDigest md5 = MessageDigest.getInstance("MD5");
            md5.update(PREFIX);
            return OptionalLong.of(
                    Integer.toUnsignedLong(ByteBuffer.wrap(md5.digest(bytes)).getInt()));
        } catch (NumberFormatException | ArithmeticException | NoSuchAlgorithmException unusable) {
            return OptionalLong.empty(); // A Java in FIPS mode may lack MD5.
        }
    }

    private static byte @Nullable [] bytesOf(AttributeValue key) {
        if (key.s() != null) {
            return key.s().getBytes(UTF_8);
        }
        if (key.b() != null) {
            return key.b().asByteArrayUnsafe();
        }
        return key.n() == null || key.n().length() > NUMBER_LENGTH_MAX
                ? null
                : bytesOf(new BigDecimal(key.n()).stripTrailingZeros());
    }

    private static byte[] bytesOf(BigDecimal number) {
        if (number.signum() == 0) {
            return new byte[] {(byte) 0x80};
        }
        boolean isNegative = number.signum() < 0;
        int integerDigits = number.precision() - number.scale();
        String digits = (integerDigits % 2 == 0 ? "" : "0") + number.unscaledValue().abs() + "0";
        int exponent = 192 + Math.floorDiv(integerDigits + 1, 2);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(isNegative ? 255 - exponent : exponent);
        int pairs = digits.length() / 2;
        for (int i = 0; i < pairs; i++) {
            int pair = Integer.parseInt(digits, 2 * i, 2 * i + 2, 10);
            bytes.write(isNegative ? 101 - pair : pair + 1);
        }
        if (isNegative && pairs < PAIRS_MAX) {
            bytes.write(102);
        }
        return bytes.toByteArray();
    }
}
