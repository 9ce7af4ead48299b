package dev.stator.server.endpoint.json;

import dev.stator.model.error.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The constraints of the service model that a request violates, in the order in which the service
 * names them. Up to ten are named in one message.
 */
final class Violations {
    static final String NOT_EMPTY = "Member must have length greater than or equal to 1";

    private static final String NOT_LONGER = "Member must have length less than or equal to ";
    private static final int REPORTED_MAX = 10;

    /** A value is echoed up to here, so that the answer to a huge value is not as huge. */
    private static final int ECHOED_CHARS_MAX = 8192;

    private final int reportedMax;
    private @Nullable List<String> texts;

    Violations() {
        this(REPORTED_MAX);
    }

    private Violations(int reportedMax) {
        this.reportedMax = reportedMax;
    }

    /** For operations that tell of one alone. */
    static Violations firstOnly() {
        return new Violations(1);
    }

    /** A value does not satisfy a constraint. */
    void add(@Nullable String value, String path, String constraint) {
        add(text(value, path, constraint));
    }

    /** The same where the service does not show the value. */
    void addUnquoted(String path, String constraint) {
        String shown = Character.toUpperCase(path.charAt(0)) + path.substring(1);
        add("Value at '" + shown + "' failed to satisfy constraint: " + constraint);
    }

    /**
     * Checks how many elements a list has.
     *
     * @param formatter an element as the service shows it
     */
    <T> void checkCount(List<T> elements, Function<T, String> formatter, String path, int max) {
        if (elements.isEmpty()) {
            add("[]", path, NOT_EMPTY);
        } else if (elements.size() > max) {
            StringJoiner list = new StringJoiner(", ", "[", "]");
            for (int i = 0; i < elements.size() && list.length() <= ECHOED_CHARS_MAX; i++) {
                list.add(formatter.apply(elements.get(i)));
            }
            add(list.toString(), path, NOT_LONGER + max);
        }
    }

    /** The same where the service does not show the value. Too many end the reading at once. */
    void checkCountUnquoted(int count, String path, int max) {
        if (count == 0) {
            addUnquoted(path, NOT_EMPTY);
        } else if (count > max) {
            addUnquoted(path, NOT_LONGER + max);
            throwIfAny();
        }
    }

    /** What is said of a value that does not satisfy a constraint. */
    static String text(@Nullable String value, String path, String constraint) {
        String shown = value == null ? "null" : "'" + shortened(value) + "'";
        return "Value " + shown + " at '" + path + "' failed to satisfy constraint: " + constraint;
    }

    /** A required member is absent. */
    void addNull(String path) {
        add(null, path, "Member must not be null");
    }

    /** A violation that the service words in another way. */
    void add(String text) {
        if (texts == null) {
            texts = new ArrayList<>();
        }
        if (texts.size() < reportedMax) {
            texts.add(text);
        }
    }

    /** Those of a nested member take their place here. */
    void addAll(@Nullable Violations nested) {
        if (nested != null && nested.texts != null) {
            nested.texts.forEach(this::add);
        }
    }

    void throwIfAny() {
        if (texts != null) {
            throw refusal(texts);
        }
    }

    /** The refusal of a request for a single violation, where the service looks no further. */
    static ApiException single(String text) {
        return refusal(List.of(text));
    }

    private static ApiException refusal(List<String> texts) {
        String plural = texts.size() == 1 ? "" : "s";
        return ApiException.validation(
                texts.size()
                        + " validation error"
                        + plural
                        + " detected: "
                        + String.join("; ", texts));
    }

    private static String shortened(String value) {
        if (value.length() <= ECHOED_CHARS_MAX) {
            return value;
        }
        boolean splitsPair = Character.isHighSurrogate(value.charAt(ECHOED_CHARS_MAX - 1));
        return value.substring(0, splitsPair ? ECHOED_CHARS_MAX - 1 : ECHOED_CHARS_MAX);
    }
}
