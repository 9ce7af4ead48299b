package dev.stator.simulator.check;

/**
 * A promise is broken.
 *
 * @param what has happened instead
 */
public record Violation(Property property, String what) {

    @Override
    public String toString() {
        return "%s\n    promised: %s\n    happened: %s".formatted(property, property.text(), what);
    }
}
