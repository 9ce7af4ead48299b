package dev.stator.model.policy;

import org.jspecify.annotations.Nullable;

/** Says what is wrong with a policy document. */
public final class InvalidPolicy extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final transient @Nullable Object value;

    InvalidPolicy(String why, @Nullable Object value) {
        super(why);
        this.value = value;
    }

    /**
     * Returns the very value of the document that breaks the grammar, if the fault is of syntax.
     */
    public @Nullable Object value() {
        return value;
    }
}
