package dev.stator.tools.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Supplies attribute values as substrings, at random offsets, of a text that is the same in every
 * run.
 */
public final class ValueText {
    private static final String ALPHABET =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    /** Each # becomes a digit. No character needs an escape in JSON. */
    private static final List<String> PHRASES =
            List.of(
                    "customerId: ######, ",
                    "orderId: ########-####-####-############, ",
                    "location: [5#.######, 1#.######], ",
                    "trackingNumber: ################, ",
                    "phone: +353 ### ### ####, ",
                    "createdAt: 2026-0#-1#T1#:2#:00Z, ",
                    "status: payment accepted, ",
                    "status: ready for shipping, ",
                    "price: {amount: ##.99, currency: EUR}, ",
                    "quantity: #, giftWrapped: false, ",
                    "address: {street: ## Station Road, country: Ireland}, ",
                    "category: home and garden, ",
                    "description: stainless steel water bottle, ",
                    "image: /products/images/####/thumbnail.jpg, ");

    private static final int SIZE_BYTES = 1 << 20;

    /** Words and numbers, which compress to a half or a third, as the JSON of applications does. */
    public static final ValueText WORDS =
            new ValueText("words", random -> PHRASES.get(random.nextInt(PHRASES.size())));

    /** Six random bits a character, so that little can be saved by compressing it. */
    public static final ValueText RANDOM =
            new ValueText(
                    "random",
                    random -> String.valueOf(ALPHABET.charAt(random.nextInt(ALPHABET.length()))));

    private final String label;
    private final byte[] text;

    private ValueText(String label, Function<RandomGenerator, String> parts) {
        RandomGenerator random = new SplittableRandom(1);
        StringBuilder all = new StringBuilder();
        while (all.length() < SIZE_BYTES) {
            all.append(parts.apply(random));
        }
        this.label = label;
        this.text = all.toString().getBytes(US_ASCII);
        for (int i = 0; i < text.length; i++) {
            text[i] = text[i] == '#' ? (byte) ('0' + random.nextInt(10)) : text[i];
        }
    }

    /** Returns the text that {@code --values} names, or throws an IllegalArgumentException. */
    public static ValueText of(String label) {
        return switch (label) {
            case "words" -> WORDS;
            case "random" -> RANDOM;
            default ->
                    throw new IllegalArgumentException("--values is words or random, not " + label);
        };
    }

    /** The name on the command line and in reports. */
    public String label() {
        return label;
    }

    /** Fills a part of the target. Threads may share the text. */
    public void copy(RandomGenerator random, byte[] target, int offset, int length) {
        System.arraycopy(text, random.nextInt(SIZE_BYTES - length), target, offset, length);
    }
}
