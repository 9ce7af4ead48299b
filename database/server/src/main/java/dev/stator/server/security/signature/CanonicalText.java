package dev.stator.server.security.signature;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;

/** A reusable builder of a text that is hashed or signed. Its characters are bytes. */
final class CanonicalText {
    private static final int BYTES_USUAL = 1024;
    private static final byte[] HEX_DIGITS = "0123456789abcdef".getBytes(ISO_8859_1);

    private byte[] bytes = new byte[BYTES_USUAL];
    private int length;

    /** Empties the text. An array that has grown is not kept. */
    CanonicalText clear() {
        bytes = bytes.length > 4 * BYTES_USUAL ? new byte[BYTES_USUAL] : bytes;
        length = 0;
        return this;
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    CanonicalText append(char c) {
        reserve(1);
        bytes[length++] = (byte) c;
        return this;
    }

    @SuppressWarnings("deprecation") // It takes the low byte of each character, as is wanted here.
    CanonicalText append(String text) {
        reserve(text.length());
        text.getBytes(0, text.length(), bytes, length);
        length += text.length();
        return this;
    }

    CanonicalText appendHex(byte[] value) {
        reserve(2 * value.length);
        for (byte each : value) {
            bytes[length++] = HEX_DIGITS[each >> 4 & 0xf];
            bytes[length++] = HEX_DIGITS[each & 0xf];
        }
        return this;
    }

    /**
     * Appends a header's value, trimmed and with each sequence of spaces and tabs collapsed into
     * one space. A comma comes before all but the first.
     */
    void appendValue(byte[] value, int from, int to, boolean isFirst) {
        if (!isFirst) {
            append(',');
        }
        reserve(to - from);
        byte[] target = bytes;
        int end = length;
        boolean followsBlank = false;
        for (int i = from; i < to; i++) {
            boolean isBlank = value[i] == ' ' || value[i] == '\t';
            if (!isBlank) {
                if (followsBlank && end > length) {
                    target[end++] = ' ';
                }
                target[end++] = value[i];
            }
            followsBlank = isBlank;
        }
        length = end;
    }

    private void reserve(int more) {
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more));
        }
    }

    @Override
    public String toString() {
        return new String(bytes, 0, length, ISO_8859_1);
    }
}
