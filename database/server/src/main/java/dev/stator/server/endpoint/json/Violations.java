package dev.stator.server.endpoint.json;

import dev.stator.model.error.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The constraints of the service model that a request violates, in the order in which DynamoDB
 * names them. Up to ten are named in one message.
 */
final class Violations {
    static final String NOT_EMPTY = "Member must have length greater than or equal to 1";

    private static final String NOT_LONGER = "Member must have length less than or equal to ";
    private static final int REPORTED_MAX = 10;

    /**
     * A quoted value is truncated to this length, so that a huge value does not cause a huge
     * response.
     */
    private static final int ECHOED_CHARS_MAX = 8192;

    private final int reportedMax;
    private @Nullable List<String> texts;

    Violations() {
        this(REPORTED_MAX);
    }

    private Violations(int reportedMax) {
        this.reportedMax = reportedMax;
    }

    /** Returns a collector for operations that report only the first violation. */
    static Violations firstOnly() {
        return new Violations(1);
    }

    /** Records that a value violates a constraint. */
    void add(@Nullable String value, String path, String constraint) {
        add(text(value, path, constraint));
    }

    /** Records a violation whose message omits the value. */
    void addUnquoted(String path, String constraint) {
        String shown = Character.toUpperCase(path.charAt(0)) + path.substring(1);
        add("Value at '" + shown + "' failed to satisfy constraint: " + constraint);
    }

    /**
     * Checks how many elements a list has.
     *
     * @param formatter formats an element as DynamoDB does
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

    /**
     * Checks the size of a list whose message omits the value. It throws at once if the list is too
     * long.
     */
    void checkCountUnquoted(int count, String path, int max) {
        if (count == 0) {
            addUnquoted(path, NOT_EMPTY);
        } else if (count > max) {
            addUnquoted(path, NOT_LONGER + max);
            throwIfAny();
        }
    }

    /** Returns the message for a value that violates a constraint. */
    static String text(@Nullable String value, String path, String constraint) {
        String shown = value == null ? "null" : "'" + shortened(value) + "'";
        return "Value " + shown + " at '" + path + "' failed to satisfy constraint: " + constraint;
    }

    /** Records that a required member is missing. */
    void addNull(String path) {
        add(null, path, "Member must not be null");
    }

    /** Records a violation with its complete message. */
    void add(String text) {
        if (texts == null) {
            texts = new ArrayList<>();
        }
        if (texts.size() < reportedMax) {
            texts.add(text);
        }
    }

    /** Appends the violations of a nested member. */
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

    /** Returns the error for a single violation, after which DynamoDB checks nothing more. */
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
