package dev.stator.api.rules;

import dev.stator.api.shapes.Tag;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admission.ThrottlingTag;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Validates tags (API reference, Tag). A request that breaks a rule for one tag changes none. */
public final class TagRules {
    static final int MAX_TAGS = 50;
    private static final int MAX_KEY_CHARS = 128;
    private static final int MAX_VALUE_CHARS = 256;
    private static final String RESERVED_PREFIX = "aws:";
    private static final String PUNCTUATION = "+-=._:/@";

    private TagRules() {}

    /** Validates a request's tags, and returns them by key. */
    public static SequencedMap<String, String> newTags(List<Tag> tags) {
        SequencedMap<String, String> byKey = new LinkedHashMap<>();
        for (Tag tag : tags) {
            String key = checkKey(tag.key());
            String value = tag.value();
            if (value == null || value.length() > MAX_VALUE_CHARS || !isTagText(value)) {
                throw ApiException.validation("The Tag Value provided is invalid, Value: " + value);
            }
            if (key.equals(ThrottlingTag.KEY) && ThrottlingTag.named(value) == null) {
                throw ApiException.validation(
                        "The tag %s must have the value report, provisioned or always, not: %s"
                                .formatted(key, value));
            }
            if (byKey.put(key, value) != null) {
                throw ApiException.validation(
                        "Duplicate Tag Keys provided as input: Duplicate Tag Key found " + key);
            }
        }
        checkCount(byKey.size());
        return byKey;
    }

    /** Checks the keys of tags that are to be removed. */
    public static void checkKeys(List<String> keys) {
        keys.forEach(TagRules::checkKey);
        checkCount(keys.size());
    }

    private static String checkKey(@Nullable String key) {
        if (key == null || key.isEmpty() || key.length() > MAX_KEY_CHARS || !isTagText(key)) {
            throw ApiException.validation("The Tag Key provided is invalid, Key: " + key);
        }
        if (key.regionMatches(true, 0, RESERVED_PREFIX, 0, RESERVED_PREFIX.length())) {
            throw ApiException.validation("Tag Key cannot be prefixed with aws:, Key: " + key);
        }
        return key;
    }

    /** Accepts letters, digits and spaces of any script, and some punctuation. */
    private static boolean isTagText(String text) {
        return text.codePoints()
                .allMatch(c ->
                        Character.isLetter(c)
                                || Character.isDigit(c)
                                || Character.isSpaceChar(c)
                                || PUNCTUATION.indexOf(c) >= 0);
    }

    public static void checkCount(int count) {
        if (count > MAX_TAGS) {
            throw ApiException.validation(
                    "Number of Tags exceed the current limit for the provided ResourceArn");
        }
    }
}
