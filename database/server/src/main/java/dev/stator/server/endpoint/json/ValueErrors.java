package dev.stator.server.endpoint.json;

import dev.stator.model.DecimalNumber;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.validation.Numbers;
import dev.stator.model.validation.ValueRules;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The first attribute value of a request that is none, but for an empty name, which is told before
 * all others. It is thrown only when everything was read, for wrong JSON types and violated
 * constraints come before it.
 */
final class ValueErrors {
    private static final String EMPTY_NAME = "Empty attribute name";

    private @Nullable String first;
    private boolean isFirstUntyped;

    /** Whose value in ExpressionAttributeValues is being read. */
    private @Nullable String placeholder;

    private boolean isInStartKey;

    void add(String message) {
        if (first == null) {
            first = message;
        }
    }

    /**
     * Notes what is null, or has no type, or several. Single writes do not tell of that as of a
     * violated constraint; it is told where it stands, if that is no item.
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

    /** What is noted from now on is wrong with the value of that placeholder. */
    void inValueOf(@Nullable String name) {
        placeholder = name;
    }

    /** Whether what is noted from now on is wrong with a start key. */
    void inStartKey(boolean isIn) {
        isInStartKey = isIn;
    }

    /** Notes a name that no attribute can have, be it of an item or of a map. */
    void checkName(String name) {
        if (name.isEmpty()) {
            isFirstUntyped = false;
            first = EMPTY_NAME;
        }
        checkLength(name);
    }

    /** Notes a name that is too long for an attribute. */
    void checkLength(String name) {
        if (ValueRules.isTooLong(name)) {
            add(Messages.NAME_TOO_LONG);
        }
    }

    /** Parses a number; what is none is noted and replaced by zero. */
    DecimalNumber number(String text) {
        try {
            return Numbers.parse(text);
        } catch (ApiException refused) {
            add(refused.error().message());
            return DecimalNumber.ZERO;
        }
    }

    /** The first one since it was last asked for, which is no longer held against the request. */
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

    /** As {@link #throwIfAny}, for the operations that write a single item. */
    void throwAsViolation() {
        if (first != null && !isFirstUntyped) {
            throw Violations.single(first);
        }
        throwIfAny();
    }
}
