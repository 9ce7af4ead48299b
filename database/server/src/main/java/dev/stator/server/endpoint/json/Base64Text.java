package dev.stator.server.endpoint.json;

import dev.stator.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * Decodes Base64 as DynamoDB does (observed in November 2026). Padding may be missing or
 * incomplete. A padded last group may have invalid characters, except as its last one before the
 * padding.
 */
final class Base64Text {
    private Base64Text() {}

    static Bytes decode(String text) {
        if (text.isEmpty()) {
            return Bytes.EMPTY;
        }
        byte[] chars = text.getBytes(StandardCharsets.UTF_8);
        if (chars.length == 1) {
            throw RequestReader.typeError("Buffer is too short for base64 encoding");
        }
        int padding = chars[chars.length - 1] != '=' ? 0 : chars[chars.length - 2] != '=' ? 1 : 2;
        if (padding == chars.length) {
            throw RequestReader.malformed();
        }
        return chars.length % 4 == 0
                ? decodeGroups(chars, padding)
                : decodeUnpadded(chars, chars.length - padding);
    }

    /** Decodes a text that must have its full padding. Only BatchWriteItem is that strict. */
    static Bytes decodePadded(String text) {
        if (text.length() > 1 && text.length() % 4 != 0) {
            throw badLength(text.getBytes(StandardCharsets.UTF_8));
        }
        return decode(text);
    }

    private static Bytes decodeGroups(byte[] chars, int padding) {
        if (endsWithByte(chars, chars.length - padding)) {
            try {
                return Bytes.wrap(Base64.getDecoder().decode(chars));
            } catch (IllegalArgumentException notStrict) {
                return decodeLoosely(chars, padding);
            }
        }
        return decodeLoosely(chars, padding);
    }

    /** Decodes a text with missing padding, which must be valid in every other way. */
    private static Bytes decodeUnpadded(byte[] chars, int length) {
        if (length % 4 > 1 && endsWithByte(chars, length)) {
            try {
                return Bytes.wrap(Base64.getDecoder().decode(Arrays.copyOf(chars, length)));
            } catch (IllegalArgumentException notBase64) {
                throw badLength(chars);
            }
        }
        throw badLength(chars);
    }

    private static RuntimeException badLength(byte[] chars) {
        return RequestReader.typeError(
                "Base64 encoded length is expected a multiple of 4 bytes but found: "
                        + chars.length);
    }

    /**
     * Returns whether the last of the first {@code length} characters is valid and has its unused
     * bits clear.
     */
    private static boolean endsWithByte(byte[] chars, int length) {
        int last = valueOf(chars[length - 1]);
        int unusedBits = (-length & 3) * 2;
        return last >= 0 && (last & (1 << unusedBits) - 1) == 0;
    }

    private static Bytes decodeLoosely(byte[] chars, int padding) {
        int strict = padding == 0 ? chars.length : chars.length - 4;
        for (int i = 0; i < chars.length; i++) {
            boolean passes = i >= strict || valueOf(chars[i]) >= 0;
            if (chars[i] < '(' || !passes) {
                throw RequestReader.malformed();
            }
        }
        if (!endsWithByte(chars, chars.length - padding)) {
            throw RequestReader.typeError("Invalid last non-pad Base64 character dectected");
        }
        byte[] whole = Base64.getDecoder().decode(Arrays.copyOf(chars, strict));
        byte[] decoded = Arrays.copyOf(whole, whole.length + 3 - padding);
        int second = valueOf(chars[strict + 1]);
        decoded[whole.length] = (byte) (valueOf(chars[strict]) << 2 | second >> 4);
        if (padding == 1) {
            decoded[whole.length + 1] = (byte) (second << 4 | valueOf(chars[strict + 2]) >> 2);
        }
        return Bytes.wrap(decoded);
    }

    /** Returns a character's value, or -1 for an invalid one. DynamoDB decodes with that -1 too. */
    private static int valueOf(byte c) {
        if (c >= 'A' && c <= 'Z') {
            return c - 'A';
        }
        if (c >= 'a' && c <= 'z') {
            return c - 'a' + 26;
        }
        if (c >= '0' && c <= '9') {
            return c - '0' + 52;
        }
        return c == '+' ? 62 : c == '/' ? 63 : -1;
    }
}
