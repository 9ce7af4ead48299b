package dev.stator.tools.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/**
 * The JSON of a request in which only keys and values differ from one to the next. All requests of
 * a template have the same length; filling one is a few copies.
 */
final class RequestTemplate {
    /** A key as text: "user" and twelve digits. */
    static final int KEY_LENGTH = 16;

    private static final int KEY_DIGITS = 12;
    private static final String KEY_PREFIX = "user";

    /** A sort key as text: four digits. */
    static final int SORT_KEY_LENGTH = 4;

    private static final int TOKEN_LENGTH = 19;

    private final byte[] text;
    private final List<Placeholder> placeholders;

    private RequestTemplate(byte[] text, List<Placeholder> placeholders) {
        this.text = text;
        this.placeholders = placeholders;
    }

    /** A range of the template that is filled in for each request. */
    private record Placeholder(PlaceholderKind kind, int offset, int length) {}

    private enum PlaceholderKind {
        KEY,
        SECOND_KEY,
        SORT_KEY,
        TOKEN,
        VALUE
    }

    int length() {
        return text.length;
    }

    /**
     * The keys of one request: partition key, sort key, and a transaction's second partition key.
     */
    record Keys(long key, int sortKey, long secondKey) {
        Keys(long key, int sortKey) {
            this(key, sortKey, key);
        }
    }

    /** Fills {@link #length} bytes of the target, from the offset on. */
    void fill(byte[] target, int offset, Keys keys, ValueText values, RandomGenerator random) {
        System.arraycopy(text, 0, target, offset, text.length);
        for (int i = 0; i < placeholders.size(); i++) {
            Placeholder placeholder = placeholders.get(i);
            switch (placeholder.kind) {
                case KEY -> writeKey(keys.key, target, offset + placeholder.offset);
                case SECOND_KEY -> writeKey(keys.secondKey, target, offset + placeholder.offset);
                // Tokens are not seeded, since a server would take those of a second run for
                // retries.
                case TOKEN ->
                        writeDigits(
                                ThreadLocalRandom.current().nextLong(Long.MAX_VALUE),
                                target,
                                offset + placeholder.offset,
                                TOKEN_LENGTH);
                case SORT_KEY ->
                        writeDigits(
                                keys.sortKey, target, offset + placeholder.offset, SORT_KEY_LENGTH);
                case VALUE ->
                        values.copy(
                                random, target, offset + placeholder.offset, placeholder.length);
            }
        }
    }

    /** Writes the text of a key. */
    static void writeKey(long key, byte[] target, int offset) {
        for (int i = 0; i < KEY_PREFIX.length(); i++) {
            target[offset + i] = (byte) KEY_PREFIX.charAt(i);
        }
        writeDigits(key, target, offset + KEY_PREFIX.length(), KEY_DIGITS);
    }

    private static void writeDigits(long number, byte[] target, int offset, int digits) {
        long rest = number;
        for (int i = digits - 1; i >= 0; i--) {
            target[offset + i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
    }

    /** Puts a template together. */
    static final class Builder {
        private final StringBuilder text = new StringBuilder();
        private final List<Placeholder> placeholders = new ArrayList<>();

        Builder text(String part) {
            text.append(part);
            return this;
        }

        Builder key() {
            return placeholder(PlaceholderKind.KEY, KEY_LENGTH);
        }

        Builder secondKey() {
            return placeholder(PlaceholderKind.SECOND_KEY, KEY_LENGTH);
        }

        Builder token() {
            return placeholder(PlaceholderKind.TOKEN, TOKEN_LENGTH);
        }

        Builder sortKey() {
            return placeholder(PlaceholderKind.SORT_KEY, SORT_KEY_LENGTH);
        }

        /** Random text of that many characters. */
        Builder value(int length) {
            return placeholder(PlaceholderKind.VALUE, length);
        }

        private Builder placeholder(PlaceholderKind kind, int length) {
            placeholders.add(new Placeholder(kind, text.length(), length));
            text.repeat(' ', length);
            return this;
        }

        RequestTemplate build() {
            return new RequestTemplate(
                    text.toString().getBytes(US_ASCII), List.copyOf(placeholders));
        }
    }
}
