package dev.stator.server.endpoint.json;

import dev.stator.model.DecimalNumber;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.validation.Numbers;
import dev.stator.model.validation.ValueRules;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the error of the first invalid attribute value in a request. An empty attribute name
 * overrides all other errors. The error is thrown only after the whole request is read, because
 * wrong JSON types and violated constraints take precedence.
 */
final class ValueErrors {
    private static final String EMPTY_NAME = "Empty attribute name";

    private @Nullable String first;
    private boolean isFirstUntyped;

    /** The key in ExpressionAttributeValues whose value is being read; otherwise null. */
    private @Nullable String placeholder;

    private boolean isInStartKey;

    void add(String message) {
        if (first == null) {
            first = message;
        }
    }

    /**
     * Records a value that is null, or has no type or several. Writes of one item do not report
     * this as a violated constraint. The message names the placeholder or the start key, if the
     * value is in one.
     */
    void addUntyped(String message) {
        if (first != null) {
            return;
        }
        isFirstUntyped = true;
        if (placeholder != null) {
            first =
                    "ExpressionAttributeValues contains invalid value: "
                            + message
                            + " for key "
                            + placeholder;
        } else {
            first = isInStartKey ? Messages.INVALID_STARTING_KEY + ": " + message : message;
        }
    }

    /** Attributes the following errors to this placeholder, or to none for null. */
    void inValueOf(@Nullable String name) {
        placeholder = name;
    }

    /** Sets whether the following errors belong to ExclusiveStartKey. */
    void inStartKey(boolean isIn) {
        isInStartKey = isIn;
    }

    /** Records an error if the name of an attribute or a map entry is empty or too long. */
    void checkName(String name) {
        if (name.isEmpty()) {
            isFirstUntyped = false;
            first = EMPTY_NAME;
        }
        checkLength(name);
    }

    /** Records an error if the name is too long for an attribute. */
    void checkLength(String name) {
        if (ValueRules.isTooLong(name)) {
            add(Messages.NAME_TOO_LONG);
        }
    }

    /** Parses a number. For an invalid one, it records the error and returns zero. */
    DecimalNumber number(String text) {
        try {
            return Numbers.parse(text);
        } catch (ApiException refused) {
            add(refused.error().message());
            return DecimalNumber.ZERO;
        }
    }

    /** Returns and clears the recorded error, which then no longer fails the request. */
    Optional<String> take() {
        Optional<String> taken = Optional.ofNullable(first);
        first = null;
        return taken;
    }

    boolean isEmpty() {
        return first == null;
    }

    void throwIfAny() {
        if (first != null) {
            throw ApiException.validation(first);
        }
    }

    /** Throws like {@link #throwIfAny}, in the form that writes of one item use. */
    void throwAsViolation() {
        if (first != null && !isFirstUntyped) {
            throw Violations.single(first);
        }
        throwIfAny();
    }
}
