package dev.stator.model.policy;

import org.jspecify.annotations.Nullable;

/** Thrown for an invalid policy document. */
public final class InvalidPolicy extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final transient @Nullable Object value;

    InvalidPolicy(String why, @Nullable Object value) {
        super(why);
        this.value = value;
    }

    /**
     * Returns the object within the document that breaks the grammar; null unless it is a syntax
     * error.
     */
    public @Nullable Object value() {
        return value;
    }
}
