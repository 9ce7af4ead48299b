package dev.stator.simulator.recovery;

import dev.stator.simulator.check.Property;

/** Ends a history at its first violation. */
final class ViolationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Property property;

    ViolationException(Property property, String what) {
        super(what);
        this.property = property;
    }

    Property property() {
        return property;
    }
}
